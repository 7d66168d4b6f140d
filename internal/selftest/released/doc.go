// Package released checks compatibility with the released commits 5532a5b,
// 20c9781, d16ed477, 81f45b62, 234cdcbd and dd5ee4ed, for Tenet's own tests. They
// need the build tag extended.
//
// # Format versions
//
// Each release defines a version of the stored formats as a whole. A single
// format, such as the write-ahead log, has its own version number.
//
//   - 1, 5532a5b: records, snapshots, schedules and certificates.
//   - 2, 20c9781: also data directories, backups, tokens and the wire protocol.
//   - 3, d16ed477: also Pebble stores, placed shards, bft, proof certificates
//     and saved plans.
//   - 4, 81f45b62: also named nodes, the coordinator's log, counters by name
//     and gossip.
//   - 5, 234cdcbd: also history mappings.
//   - 6, dd5ee4ed: also the record of results, detached and refused copies of a
//     data directory, growing segments, the coordinator's receipts, alarms of
//     clients, and the hashicorp adapter's staged servers and snapshot store.
//
// # Fixtures
//
// The files in testdata were written by 5532a5b, and those in testdata/RELEASE
// by that release. Every later version must read all of them. If a test fails,
// fix the code, not the fixture.
//
// The zip file of a service has the data directories of a cluster, with one set
// of writes in the snapshot and another only in the log. The tests start the
// service on a copy, print its state, write more, restart it, and print the
// state again. The transcript must equal the text file that the release produced
// in the same way. The modules kv/server and replicated/hashicorp have fixtures
// of their own, which their tests named TestReleasedData... open.
//
// The archives segments-*.zip have the write-ahead log of a single node in each
// state that its files can be in. A release's mappings.txt is an input: it has
// history mappings, and histories.txt has what the release made of them.
//
// This command writes a release's fixtures in all modules. It compiles the files
// in testdata/writer with the code of that release:
//
//	go test -tags extended ./internal/selftest/released -run TestWriteFixtures -write dd5ee4ed
//
// The bytes differ between runs, because IDs, salts and timeouts are random.
//
// # Rolling upgrades
//
// TestRollingUpgrade builds tenet-kv and testdata/programs at the releases and
// from the checkout, and upgrades clusters of processes one node at a time under
// load. It also mixes members of detector/gossip, and lets an application begin to
// share log entries. It runs only on request:
//
//	go test -tags extended ./internal/selftest/released -run TestRollingUpgrade -upgrade -v
//
// With -run TestRollingUpgrade/./dd5ee4ed, it builds and runs only that release.
//
// Both commands need git and the released commits, which they export to the
// directory tenet in os.UserCacheDir. Its subdirectory programs keeps the
// releases' executables, so each is built once for each version of Go. It is safe
// to delete the directory.
//
// # What is not covered
//
// No fixture has a witness, a repair in progress, a shard that is being copied,
// or a named node that is setting its files aside. A saved plan must load and
// run, but need not repeat the same steps. Counters by name are not updated
// while a node stops. A bft node opens its record of decoded commands, but no
// fixture has a command that it has skipped.
//
// The API is checked by .ci/api, and command lines by released_test.go in
// cmd/tenet and in tenet-kv. Their recordings omit:
//
//   - the flags and routes of the examples, and the routes of explore --serve
//     and demo;
//   - the exit code 123 of lock run;
//   - status fields that need TLS or a full disk;
//   - successful runs of demo, spec worker, spec check --serve, spec check
//     --recover, verify --only code-proof, bft proof and the membership commands.
//
// # Adding a release
//
// Add it to releases_test.go, to upgradeCases and to each TestReleasedData, and
// give it a file in this package's testdata/writer. Services that need its API go
// into a new file, which the older writers leave out. Copy the last mappings.txt to
// the release's directory, and add cases for what is new.
package released
