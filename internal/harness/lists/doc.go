// Package lists is a workload for real processes that store values which can be
// read and updated, for Tenet's own tests. The values are lists. One client per
// node appends to them and reads them under the faults of package processtest.
// The checks are:
//
//   - The client history is linearizable.
//   - After all faults heal, every node can read and update every list.
package lists
