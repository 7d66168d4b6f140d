// Package released checks compatibility with the released commits 5532a5b and
// 20c9781, for Tenet's own tests.
//
// # Fixtures
//
// The files in testdata were written by 5532a5b, those in testdata/20c9781 by
// 20c9781. Every later version must read all of them. If a test fails, fix the
// code, not the fixture.
//
// Each zip file has the data directories of three nodes, with one set of writes
// in the snapshot and another only in the log. The tests start the service on a
// copy, print its state, write more, restart it, and print the state again. The
// transcript must equal the text file that 20c9781 produced in the same way.
// The data directory of tenet-kv is that of the kv service.
//
// These bash commands, run in the repository root, write the fixtures:
//
//	old=$(mktemp -d) p=internal/released
//	git archive 20c9781 | tar -x -C $old
//	cp $p/{services,transcript,testdata/write}_test.go $old/$p
//	GOWORK=off go test -C $old ./$p -run TestWrite
//	cp $old/$p/testdata/20c9781/* $p/testdata/20c9781
//
// # Rolling upgrade
//
// TestRollingUpgrade builds testdata/node at 20c9781 and from the checkout, and
// upgrades three processes one at a time under load. It needs git and that
// commit, which it exports to the directory tenet in os.UserCacheDir. It runs
// only on request:
//
//	go test ./internal/released -run TestRollingUpgrade -upgrade -v
package released
