// Package replay keeps a new build of an application from changing history in silence.
//
// A node records a hash of the result of each command that it executes. After a
// restart, it executes the commands since its snapshot again, and a [Checker] compares
// the results with that record. Another result stops the node, unless the operator has
// accepted that for this start. It then replaces the recorded one.
//
// A command that the application cannot decode has no effect. Skipping it is right only
// if no build has executed it, so the Checker looks for evidence, in this order:
//
//  1. The node's own record.
//  2. The node has proposed the command itself, so it is the first to give a result.
//  3. The leader's record.
//  4. The records of the other voters.
//
// If one of them shows an execution, the node refuses to continue. If none has a result, it
// also refuses a command from the time when another build ran, until the operator
// accepts the loss. It skips any other command, and reports that. Otherwise one bad command
// that is in flight when the leader crashes would stop a healthy cluster.
//
// By rule 2, the leader waits for no node before it skips a command that it has
// proposed. If the followers run a build that executes that command, the
// comparison of results stops whichever side is the minority.
//
// The record also keeps a skipped command from taking effect in a later build. So a node
// that catches up after its start first copies the leader's record. After a change of its
// build, it also copies what only another voter has, and so does a leader.
//
// A faulty build may have been the first to execute a command on this node. So a result
// that differs from the node's record is accepted if the records of a majority have it.
// And a node that a majority stops replaces its record from the wrong result on by the
// majority's hash. After a restart, it passes that command only with this result, or with
// one that a majority has by then.
//
// The record is in the file blobs-N/RESULTS. A kill loses about its last 10 ms,
// on the leader only under load. If Apply is slow, a follower loses the results
// of up to 63 commands. A power loss takes the last second, and more in a
// process with several groups, which records less often.
package replay
