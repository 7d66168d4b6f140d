//go:build extended

package main

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability"
)

// verdictCase is a history on standard input, and the answer that tenet history
// check should give.
type verdictCase struct {
	name, history, args string
	code                int
	out                 []string // what the answer contains
}

func runVerdicts(t *testing.T, cases []verdictCase) {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir())
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			args := append([]string{"history", "check"}, strings.Fields(c.args)...)
			code, out, errs := tenet(t, c.history, append(args, "-")...)
			require.Equal(t, c.code, code, out+errs)
			for _, part := range c.out {
				require.Contains(t, out+errs, part)
			}
		})
	}
}

// recorded returns a history in Jepsen's format, from events such as "0 invoke
// write 1".
func recorded(events ...string) string {
	var b strings.Builder
	for _, e := range events {
		parts := strings.SplitN(e, " ", 4)
		b.WriteString("{:process " + parts[0] + ", :type :" + parts[1] + ", :f :" + parts[2] + ", :value " + parts[3] + "}\n")
	}
	return b.String()
}

// TestAwait checks that await does not wait for a check that ignores its limit.
func TestAwait(t *testing.T) {
	release := make(chan struct{})
	defer close(release)
	ctx, cancel := context.WithCancelCause(context.Background())
	cancel(linearizability.ErrMemory)
	_, err := await(ctx, func() (int, error) { <-release; return 1, nil })
	require.ErrorAs(t, err, &limitError{})
	require.EqualError(t, err, "while checking: memory limit reached")
	n, err := await(ctx, func() (int, error) { return 1, nil })
	require.NoError(t, err, "an answer that is there counts")
	require.Equal(t, 1, n)
}

func TestNothingSucceeded(t *testing.T) {
	write := recorded("0 invoke write 1", "0 fail write 1", "0 invoke write 2", "0 info write 2")
	txns := recorded("0 invoke txn [[:append 1 1]]", "0 info txn [[:append 1 1]]", "1 invoke txn [[:r 1 nil]]", "1 fail txn [[:r 1 nil]]")
	none := []string{"unknown", "succeeded, so there is nothing to check"}
	runVerdicts(t, []verdictCase{
		{"register", write, "-m cas-register", exitUndecided, none},
		{"no operation at all", "[]", "-m register", exitUndecided, none},
		{"sequential", write, "-m register --consistency sequential", exitUndecided, none},
		{"causal", write, "-m register --consistency ccv", exitUndecided, none},
		{"follow", write, "-m register --follow", exitUndecided, none},
		{"transactions", txns, "-m list-append", exitUndecided, none},
		{"a weak level", txns, "-m list-append --consistency read-uncommitted --json", exitUndecided, []string{`"verdict": "unknown"`, `"certified": false`}},
		{"no transaction at all", "[]", "-m rw-register", exitUndecided, none},
		{"workload", recorded("0 invoke generate nil", "0 info generate nil"), "-m unique-ids", exitUndecided, none},
		{"one that succeeded is enough", write + recorded("1 invoke read nil", "1 ok read 2"), "-m register", exitHolds, []string{"valid"}},
	})
}

// TestObjectsInUse checks histories of objects that were in use before the
// recording. The first reads show the initial values.
func TestObjectsInUse(t *testing.T) {
	kv := "{:process 0, :type :invoke, :f :get, :key \"a\", :value nil}\n{:process 0, :type :ok, :f :get, :key \"a\", :value \"x\"}\n" +
		"{:process 0, :type :invoke, :f :get, :key \"b\", :value nil}\n{:process 0, :type :ok, :f :get, :key \"b\", :value \"y\"}\n"
	counter := recorded("0 invoke read nil", "0 ok read 5", "0 invoke add 1", "0 ok add 1", "0 invoke read nil", "0 ok read 6")
	etcd := recorded(
		`0 invoke range {"key" "a"}`, `0 ok range {"revision" 7 "kvs" [["a" "x" 5 2]] "count" 1}`,
		`0 invoke txn {"then" [["put" "a" "y"]]}`, `0 ok txn {"revision" 8 "results" [{}]}`,
	)
	stale := recorded(`0 invoke range {"key" "a"}`, `0 ok range {"revision" 7 "kvs" [["a" "x" 5 2]] "count" 1}`)
	runVerdicts(t, []verdictCase{
		{"etcd", etcd, "-m etcd", exitHolds, []string{"the store was in use before the recording began: at revision 7"}},
		{"etcd, with a stale read", etcd + stale, "-m etcd", exitViolated, nil},
		{"kv", kv, "-m kv --init any", exitHolds, []string{`the initial value of key "b" is "y"`}},
		{"kv, sequential", kv, "-m kv --init any --consistency sequential", exitHolds, nil},
		{"kv, followed", kv, "-m kv --init any --follow --format jepsen-edn", exitHolds, nil},
		{"kv that is known to begin with nil", kv, "-m kv --init nil", exitViolated, nil},
		{"counter", counter, "-m counter --init any", exitHolds, []string{"the initial value is 5"}},
		{"counter that is known to begin with 0", counter, "-m counter --init 0", exitViolated, nil},
	})
}

// TestDifferencesFromOtherTools checks that the answer names tools that have a
// model of the same name and would give another verdict.
func TestDifferencesFromOtherTools(t *testing.T) {
	nilRead := recorded("0 invoke write 1", "0 ok write 1", "0 invoke read nil", "0 ok read nil")
	txn := recorded("0 invoke txn [[:write 1 1]]", "0 ok txn [[:write 1 1]]", "0 invoke txn [[:read 1 nil]]", "0 ok txn [[:read 1 nil]]")
	lock := recorded("0 invoke acquire nil", "0 ok acquire nil", "1 invoke release nil", "1 ok release nil")
	twice := recorded("0 invoke acquire nil", "0 ok acquire nil", "1 invoke acquire nil", "1 ok acquire nil")
	stale := recorded("0 invoke add 1", "0 ok add 1", "0 invoke read nil", "0 ok read #{}", "0 invoke read nil", "0 ok read #{1}")
	const fractured = "w 0 1\nw 1 1\n=====\nr 0 1\nr 1 0\n=====\nw 0 0\nw 1 0\n"
	const fuzzy = "w 0 1\n=====\nr 0 0\nr 0 1\n=====\nw 0 0\n"
	const unwritten = "w 0 1\n=====\nr 0 0\n"
	runVerdicts(t, []verdictCase{
		{"nil read", nilRead, "-m register", exitViolated, []string{"note       the violation disappears with --nil-reads unknown: Knossos"}},
		{"nil read of a transaction", txn, "-m multi-register", exitViolated, []string{"disappears with --nil-reads unknown"}},
		{"nil reads unknown", nilRead, "-m cas-register --nil-reads unknown", exitHolds, nil},
		{"nil reads unknown, of a transaction", txn, "-m multi-register --nil-reads unknown", exitHolds, nil},
		{"nil reads of a queue", nilRead, "-m queue --nil-reads unknown", exitUsage, []string{"no reads whose nil"}},
		{"mutex released by another", lock, "-m mutex", exitViolated, []string{"disappears with --model semaphore"}},
		{"the same for Knossos", lock, "-m semaphore --permits 1", exitHolds, nil},
		{"stale reads of set-full", stale, "-m set-full", exitViolated, []string{"Jepsen's set-full allows stale reads unless"}},
		{"allowed", stale, "-m set-full --allow-stale", exitHolds, nil},
		{"repeatable read of DBCop", fractured, "--consistency repeatable-read", exitHolds, []string{"repeatable-read holds"}},
		{"read atomic of DBCop", fractured, "--consistency atomic-read", exitViolated, []string{"read-atomic does not hold"}},
		{"reads that do not repeat", fuzzy, "--consistency repeatable-read", exitViolated, []string{"non-repeatable-read (Elle: internal)"}},
		{"reads that need not repeat", fuzzy, "--consistency committed-read", exitHolds, nil},
		{"AWDIT's keys have no initial value", unwritten, "--consistency read-committed", exitUndecided, []string{"every key starts as 0"}},
		{"as the user confirms", unwritten, "--consistency read-committed --init nil", exitViolated, []string{"garbage-read"}},
		{"unless they are given one", unwritten, "--consistency read-committed --init 0", exitHolds, nil},
	})
	_, out, _ := tenet(t, twice, "history", "check", "-m", "mutex", "--page", "none", "-")
	require.NotContains(t, out, "Knossos", "it agrees")
}

func TestLevelsTable(t *testing.T) {
	skew := writeSkew
	runVerdicts(t, []verdictCase{
		{"transactions", skew, "-m list-append --consistency snapshot-isolation,serializable", exitViolated,
			[]string{"  snapshot-isolation  holds\n", "  serializable        VIOLATED  G2-item\n"}},
		{"that hold", skew, "-m list-append --consistency read-committed,snapshot-isolation", exitHolds, nil},
		{"all", skew, "-m list-append --consistency all", exitViolated, []string{"read-uncommitted", "strict-serializable "}},
		{"unknown level", skew, "-m list-append --consistency serializable,eventual", exitUsage, []string{`"eventual"`}},
		{"JSON", skew, "-m list-append --consistency serializable, --json", exitViolated, []string{`"level": "serializable"`, `"anomaly": "G2-item"`}},
		{"objects", backwards, "-m register --consistency linearizable,sequential,ccv,monotonic-writes", exitViolated,
			[]string{"linearizable      VIOLATED", "sequential        VIOLATED", "ccv               VIOLATED  WriteCORead", "monotonic-writes  holds"}},
		{"all of an object", recorded("0 invoke acquire nil", "0 ok acquire nil"), "-m mutex --consistency all", exitHolds, []string{"linearizable  holds", "sequential    holds"}},
		{"workload", recorded("0 invoke generate nil", "0 ok generate 1"), "-m unique-ids --consistency all", exitUsage, []string{"does not apply"}},
		{"page", skew, "-m list-append --consistency all --page x.html", exitUsage, []string{"--page shows one verdict"}},
		{"repeatable read", "w 0 1\n=====\nr 0 0\nr 0 1\n=====\nw 0 0\n", "--consistency read-committed,repeatable-read", exitViolated,
			[]string{"repeatable-read  VIOLATED  non-repeatable-read (Elle: internal)"}},
	})
}

func TestFilesAndWorkloads(t *testing.T) {
	drained := recorded(
		"0 invoke enqueue 1", "0 ok enqueue 1", "1 invoke enqueue 2", "1 info enqueue 2", "0 invoke enqueue 3", "0 ok enqueue 3",
		"2 invoke dequeue nil", "2 ok dequeue 3", "2 invoke drain nil", "2 ok drain [2 1 1]",
	)
	lost := recorded("0 invoke enqueue 1", "0 ok enqueue 1", "2 invoke drain nil", "2 ok drain []")
	keyed := recorded(`0 invoke write ["k0" "a"]`, `0 ok write ["k0" "a"]`, `0 invoke cas ["k0" "a" "b"]`, `0 ok cas ["k0" "a" "b"]`, `0 invoke read ["k0" nil]`)
	runVerdicts(t, []verdictCase{
		{"total-queue", drained, "-m total-queue", exitHolds, []string{"1 duplicated", "1 recovered", "element 1 came out 2 times"}},
		{"total-queue, lost", lost, "-m total-queue", exitViolated, []string{"lost"}},
		{"unordered queue", recorded("0 invoke enqueue 1", "0 ok enqueue 1", "0 invoke enqueue 2", "0 ok enqueue 2", "0 invoke dequeue nil", "0 ok dequeue 2"), "-m unordered-queue", exitHolds, nil},
		{"cas with a key", keyed + recorded(`0 ok read ["k0" "b"]`), "-m kv", exitHolds, nil},
		{"cas with a key, violated", keyed + recorded(`0 ok read ["k0" "a"]`), "-m kv --independent", exitViolated, []string{`key "k0"`}},
		{"DBCop's JSON", `[[{"events":[["w",0,1]],"committed":true}],[{"events":[["r",0,1]],"committed":true}]]`, "", exitHolds, []string{"serializable holds"}},
		{"DBCop's text", "[x:=1]\n---\n[x==1]\n", "", exitHolds, []string{"serializable holds"}},
	})
}
