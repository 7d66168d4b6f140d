// Package logs tests tenet history check on the logs of real servers, for
// Tenet's own tests. It has no code for applications.
//
// Small clients run against Redis, PostgreSQL, etcd and SQLite. Each run is
// written in several layouts that test scripts use, and a simulated user passes
// each log to the command. See [docs/internals/history-checkers.md].
//
// [docs/internals/history-checkers.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/history-checkers.md#logs-of-real-servers
package logs
