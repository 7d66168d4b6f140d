// Package remedies tests the advice that Tenet gives in errors, problems, log
// lines and the operator's pages. It has only tests, with the tag extended.
//
// A remedy is one row of a table. For each row and service, the driver starts a
// cluster in virtual time, causes the condition, waits until a node gives the
// advice, and does what the advice says. Then it checks that the operator has
// arrived: every call completes, a restarted node and a new node have the state
// of the others, nothing acknowledged is missing, and no problem is reported.
// A second run causes the nearest harmless condition, which must not get that
// advice.
//
// To add a remedy, pass a row to register in the file of its subject. To run one:
//
//	go test -tags extended ./internal/selftest/remedies -run 'TestRemedies/a_corrupt_log/raft'
//
// A story runs in the deterministic simulator, so a failure repeats. TENET_SEED chooses
// another schedule, and a new row should pass under many. No seed repeats the rows with
// real files, TLS or a stalled disk.
//
// tenet-kv is a nested module. Its rows and their driver are in kv/server/cmd/tenet-kv,
// and the scan of this package counts them.
//
// A row quotes its messages and pages, and fails when they change. Advice that
// discards data or identity needs a row, or a line in testdata/exceptions.txt. Where
// this driver cannot reach the code, that line names a test beside the code.
package remedies
