/// `quorate archive`: the commands of continuous backup.
package io.quorate.app.archive;
