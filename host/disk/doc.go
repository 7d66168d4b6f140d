// Package disk is the file system interface of package host, for protocol
// authors. It offers directories, files with reads and writes at offsets, and
// explicit syncs.
//
// [OS] implements it on the operating system. Package disktest has a simulated
// disk that can fail, fill up, and lose unsynced writes.
//
// # Durability
//
// The bytes of a file are durable when [File.Sync] has returned without error.
// The name of a file is durable when [Folder.Sync] has returned without error.
// Otherwise a file that was created or renamed may be missing after a crash, or
// have its old name, even if its bytes were synced. A crash may also keep bytes
// and names that were not synced, in part and in any order. A sector of 512
// bytes is written whole or not at all.
//
// After a failed Sync, the state of the unsynced bytes is unknown. A later
// successful Sync does not make them durable, because the operating system may
// have dropped them.
//
// # Windows
//
// Windows does not replace an open file, and may keep the name of a removed file
// in use until it is closed. [OS] therefore renames such a file aside first, with
// the suffix .tenet-replaced or .tenet-removed. A crash may leave these names on
// the disk, but a [Folder] does not show them. Two limits remain:
//
//   - A file cannot be renamed, replaced or removed while it is open without
//     FILE_SHARE_DELETE, as with os.Open.
//   - A subdirectory may not count as empty until its removed files are closed.
package disk
