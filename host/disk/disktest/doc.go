// Package disktest is an in-memory disk.Folder with fault injection, for
// protocol authors' tests.
//
//   - A sync makes durable what was written before the call, when it returns.
//   - [Disk.Crash] simulates a power loss. Any subset of the unsynced sectors
//     survives, and so does any subset of the unsynced creations, renames and
//     removals.
//   - [Disk.Kill] ends only the process. The operating system keeps all written
//     data, synced or not.
//   - After a failed file sync, the affected bytes stay in memory but are never
//     written, although later syncs succeed ("Can Applications Recover from
//     fsync Failures?", Rebello et al., 2020).
//   - After a failed directory sync, the changes become durable with the next
//     sync, because file systems journal them in order.
//   - The disk can fill up, stall, and corrupt single bytes.
//
// After a crash, open files and directories fail with [ErrDead]. Reopen them
// with [Disk.Folder].
//
// Random choices depend on the seed and on each file's operations, not on
// goroutine scheduling.
package disktest
