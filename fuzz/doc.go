// Package fuzz holds the fuzz targets that cut across packages. Each begins
// with the seeds in its source and in testdata/fuzz.
//
//   - FuzzCheck makes a small history from any bytes, for any model and both
//     kinds of consistency, and lets Check decide it with all engines and with
//     each alone: none may disagree with the brute force, and every verdict
//     must be certified.
//   - FuzzReadHistory reads any bytes as a history, in any format or in the one
//     detected: the outcome is a history or an error with its position, and a
//     history can be written and read again.
//   - FuzzTransactions reads any bytes as a history, and decodes its
//     transactions: each version has the write that made it.
//   - FuzzGenerate makes histories of transactions of any shape, isolation and
//     anomaly: they can be decoded, and single reads are as the isolation
//     allows.
//   - FuzzDecodeTwoPhaseCommit decodes any bytes as a message and a record:
//     what is accepted is encoded to the same bytes.
//   - FuzzDecodeRaft and FuzzDecodeMultiPaxos do the same with those of Raft and
//     Multi-Paxos.
//   - FuzzTwoPhaseCommitSchedules runs schedules of clients and nodes, with
//     crashes, and checks all safety properties after each step.
//   - FuzzRaftSchedules, FuzzMultiPaxosSchedules, FuzzPaxosSchedules,
//     FuzzLockSchedules, FuzzCounterSchedules and FuzzDetectorSchedules do the same with the other protocols.
//   - FuzzKVSchedules and FuzzRegisterSchedules do so with replicas of a key-value
//     store, and a register that moves. FuzzDecodeRegister gives any bytes to a node
//     of a register as messages, and FuzzDecodeQuorum takes them as a quorum system.
//   - FuzzDecodeRecovery gives a node of package recovery any records and
//     messages, and FuzzRecoverySchedules any schedule.
//   - FuzzDecodeSessions decodes any bytes as an entry of a client session, and
//     FuzzRestoreSessions any bytes as a snapshot: what is accepted is encoded
//     to the same bytes.
//   - FuzzDecodeLocks decodes any bytes as a command to a lock service and its
//     answers, and FuzzRestoreLocks any bytes as a snapshot, in the same way.
//   - FuzzDecodeKV decodes any bytes as a command to a key-value store, a question
//     and an answer, and applies them; FuzzRestoreKV takes any bytes as a
//     snapshot: what is accepted is encoded to the same bytes.
//   - FuzzDecodeEventual, FuzzDecodeCausal, FuzzDecodeShard, FuzzRestoreShard and
//     FuzzDecodePaxosCommit do the same for the other stores and Paxos Commit.
//     FuzzEventualSchedules, FuzzCausalSchedules, FuzzShardSchedules and
//     FuzzPaxosCommitSchedules run their schedules.
//   - FuzzSessions applies logs of any entries, and checks that each command
//     takes effect once.
//   - FuzzBalanceSchedules and FuzzScaleSchedules run schedules of a pool and of
//     a scaler. FuzzReadTrace reads any bytes as a load over time.
//   - FuzzExpressions makes a TLA+ expression from any bytes, which must have
//     the same value wherever it stands.
//   - FuzzExpressionsAgainstTLC and FuzzModelsAgainstTLC let the engine and TLC
//     evaluate expressions and check small specifications. They need Java, and
//     are slow.
//
// Run one target at a time:
//
//	go test -run '^$' -fuzz FuzzCheck -fuzztime 1m ./fuzz
//
// make fuzz runs these and those of single packages.
package fuzz
