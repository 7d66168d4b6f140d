// Package released checks two promises to users, for Tenet's own tests. They need
// the build tag extended.
//
//   - Whatever any release has stored opens, whole, in every later version.
//   - A cluster of the last release upgrades one node at a time. An older one stops
//     all nodes first, or passes through that release.
//
// The third promise is that programs and command lines which follow the user docs of
// the last release keep working. Package internal/selftest/userdocs checks that, with
// the tests named TestRecorded... of cmd/tenet and tenet-kv.
//
// # Format versions
//
// Each release defines a version of the stored formats as a whole. A single
// format, such as the write-ahead log, has its own version number.
//
//   - 1, 5532a5b: records, snapshots, schedules and certificates.
//   - 2, 20c9781: also data directories, backups and tokens.
//   - 3, d16ed477: also Pebble stores, placed shards, bft, proof certificates
//     and saved plans.
//   - 4, 81f45b62: also named nodes, the coordinator's log and counters by name.
//   - 5, 234cdcbd: also history mappings.
//   - 6, dd5ee4ed: also the record of results, detached and refused copies of a
//     data directory, growing segments, the coordinator's receipts, alarms of
//     clients, and the hashicorp adapter's staged servers and snapshot store.
//   - 7, 15c13a1f2: also compat/raft, the state of a Value, shared log entries,
//     activations and the log's time, loose hashes of results, a register's
//     deletion in one record, a wiped founder, and the state of a scale.Loop.
//
// # Fixtures
//
// The files in testdata were written by 5532a5b, and those in testdata/RELEASE
// by that release. If a test fails, fix the code, not the fixture. No fixture is
// ever deleted.
//
// The zip file of a service has the data directories of a cluster, with one set
// of writes in the snapshot and another only in the log. The tests start the
// service on a copy, print its state, write more, restart it, and print the
// state again. The transcript must equal the text file that the release produced
// in the same way. The modules kv/server and compat/raft have fixtures of their own,
// which their tests named TestReleasedData... open. The latter also exports those of
// replicated/hashicorp, whose writers are in that module at release 7.
//
// Other fixtures each have one subject:
//
//   - segments-*.zip have the write-ahead log of a single node in each state that
//     its files can be in.
//   - values-*.zip have the values of samples_test.go as commands and results of
//     Typed, states of a Value, keys, references and registers. The transcripts show
//     the stored bytes, and what the release read from them. Each fixture has its
//     own time zone, which the test sets. Keys, registers and results are now read
//     without that zone: see withFixedZones.
//   - clips-*.zip have hashes of results of Typed. Those in dd5ee4ed-old-json are from
//     release 6 with the encoding/json of Go 1.26, which spells some results
//     differently. No node may take that for a divergence.
//   - mappings.txt is an input: it has history mappings, and histories.txt has what
//     the release made of them.
//
// This command writes a release's fixtures in all modules. It compiles the files
// in testdata/writer with the code of that release:
//
//	go test -tags extended ./internal/selftest/released -run TestWriteFixtures -write 15c13a1f2
//
// The bytes differ between runs, because IDs, salts and timeouts are random.
//
// # Rolling upgrades
//
// TestRollingUpgrade builds tenet-kv and testdata/programs at the last release and
// from the checkout. For each service that has peers,
// it upgrades a cluster of processes one node at a time, under load. At each stage it
// requires progress, and checks the service's promise. Where a service has remote
// clients, one of each build runs through the whole upgrade. Most cases end with the
// finalization. The case values also has a rollback, and values that release 7 changes.
// The case wiped goes on with empty data directories, and another cluster at the same addresses.
// TestRollingUpgradeFromRelease6 checks that nodes and clients of release 6 are
// refused, and that both ways to upgrade in that error keep the data. Both tests run
// only on request:
//
//	go test -tags extended ./internal/selftest/released -run TestRollingUpgrade -upgrade -v
//
// With -run 'TestRollingUpgrade$/bft', it builds and runs only that case of upgradeCases.
//
// These tests and the writers need git and the released commits, which they export to
// the directory tenet in os.UserCacheDir. Its subdirectory programs keeps the
// releases' executables, so each is built once for each version of Go. It is safe
// to delete the directory.
//
// # What is not covered
//
// No fixture has a witness, a repair of a replicated node in progress, a shard that
// is being copied, or a named node that is setting its files aside. A saved plan must
// load and run, but need not repeat the same steps. A bft node opens its record of
// decoded commands, but no fixture has a command that it has skipped. The fixtures
// of compat/raft have the contents of the program's stores, and not the files of any
// store. None has a checkpoint, which needs 16 MiB of logs.
//
// Go 1.26 also differs for JSON that an application encodes without Typed, and for
// maps with keys of a float or interface type. A node takes such a stored result for
// a changed one.
//
// Only replicated is rolled back. No rolling upgrade has a partition, a power loss or a witness. Members
// change during an upgrade only in kv and tenet-kv, and the client port of tenet-kv
// has no TLS.
//
// # Adding a release
//
//  1. Add it to releases_test.go and to each TestReleasedData, and give it a file in
//     this package's testdata/writer. Services that need its API go into a new file,
//     which the older writers leave out.
//  2. Copy the last mappings.txt to the release's directory, and add cases for what
//     is new.
//  3. Write its fixtures with the command above.
//  4. Set lastRelease in upgrade_test.go, and release in package userdocs. Run the
//     tests named TestRecorded... with -record.
package released
