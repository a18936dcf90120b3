/// What the commands that read archives share: options, times as people type them, and progress.
package io.quorate.cli.archive;
