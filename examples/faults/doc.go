// Package faults has examples of package faulttest, for applications: tests of
// PostgreSQL, Redis and etcd under faults. See [docs/check/real-servers.md].
//
// [docs/check/real-servers.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/real-servers.md
package faults
