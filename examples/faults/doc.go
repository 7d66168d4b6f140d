// Package faults has examples of package faulttest, for applications: tests of
// PostgreSQL, Redis and etcd under faults. See docs/check/real-servers.md.
package faults
