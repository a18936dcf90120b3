/// Quorate's `Archives` service, for continuous backup.
package io.quorate.api.archive;
