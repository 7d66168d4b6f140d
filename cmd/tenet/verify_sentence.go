package main

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/explore/evidence"
)

// claim is the main promise of a protocol, in plain words.
type claim struct {
	text string
	// properties are the checked properties that the text stands for.
	properties []string
	// unit is the word for the size of a model in its bounds. It may be a regular
	// expression, whose first alternative is printed.
	unit string
}

// claims has a claim for each protocol. A test compares them with the checks.
var claims = map[string]claim{
	"raft": {
		"a term has one leader at most, and a committed entry is never lost or changed",
		[]string{"election safety", "leader completeness", "state machine safety", "committed is durable"}, "node",
	},
	"paxos": {
		"only one value is chosen, and the register is linearizable",
		[]string{"agreement", "linearizability"}, "acceptor|node",
	},
	"multipaxos": {
		"all nodes apply the same log, and a committed entry is never lost",
		[]string{"log order", "committed is found"}, "node",
	},
	"twopc": {
		"no transaction commits at one participant and aborts at another",
		[]string{"atomicity"}, "participant",
	},
	"kv": {
		"transactions are atomic, reads are never stale, and a watch misses no change",
		[]string{"transactions are atomic", "reads are fresh", "a watch has no gap"}, "replica",
	},
	"lock": {
		"no two clients hold the lock at once, if their clocks drift within the bound",
		[]string{"only the holder believes that it holds the lock"}, "client",
	},
	"counter": {
		"every increment counts once, and a bounded counter is never negative",
		[]string{"every increment counts once", "a bounded counter is not negative"}, "node",
	},
	"detector": {
		"a dead incarnation never returns, and a paused node accuses nobody",
		[]string{"a dead incarnation never returns", "a paused node accuses nobody"}, "member",
	},
	"paxoscommit": {
		"no transaction is both committed and aborted",
		[]string{"no transaction is both committed and aborted"}, "node",
	},
	"causal": {
		"every session sees a causally consistent history",
		[]string{"the history of the sessions is causally consistent"}, "node",
	},
	"shard": {
		"transactions across shards are atomic and strictly serializable",
		[]string{"transactions are atomic", "transactions are strictly serializable"}, "shard",
	},
	"handoff": {
		"moving a key between shards loses no value, and revives none",
		[]string{"no value is lost or resurrected"}, "key",
	},
	"eventual": {
		"with R + W > N, a read reflects every acknowledged write",
		[]string{"with R + W > N, a read reflects each write that was acknowledged before it"}, "node",
	},
	"balance": {
		"open requests are counted exactly, and the backends are never all ejected",
		[]string{"the count of open requests is exact", "not more than the limit are ejected, and never all"}, "backend",
	},
	"scale": {
		"the number of replicas keeps its bounds and its rate limit",
		[]string{"the replicas are within their bounds", "no change is faster than the limit"}, "replica",
	},
	"recovery": {
		"all nodes apply the same log, and a committed entry survives a takeover",
		[]string{"log order", "committed survives"}, "node",
	},
	"benor": {
		"all nodes decide the same value, which one of them has proposed",
		[]string{"agreement", "validity"}, "node",
	},
	"bft": {
		"correct nodes commit the same blocks, although one node lies",
		[]string{"correct nodes commit the same blocks"}, "node",
	},
}

// outsideProof names the parts of a claim that its protocol's proof does not cover.
var outsideProof = map[string]string{
	"lock":  " without leases and clocks",
	"paxos": " without the register's moves",
}

// sentence says what holds for a protocol, and within which bounds. It makes no
// claim unless all checks were selected, and all that ran hold.
func sentence(l *evidence.Ladder) string {
	text := l.Headline()
	if l.Outcome == evidence.Holds && !l.Partial {
		if c, known := claims[l.Protocol]; known {
			text = fmt.Sprintf("%s; %s", c.text, c.grounds(l))
		} else if l.Protocol == wholeNodes.Name {
			text = fmt.Sprintf("whole nodes of %d services passed %s simulated runs under faults",
				len(l.Rungs), abbreviate(total(l, "simulation")))
		}
	}
	return fmt.Sprintf("%s: %s, %.0f s", l.Protocol, text, l.Seconds)
}

// grounds lists the checks on which a claim rests.
func (c claim) grounds(l *evidence.Ladder) string {
	models, size := 0, 0
	for i := range l.Rungs {
		if r := &l.Rungs[i]; r.Name == "code" && r.Outcome == evidence.Holds {
			models++
			size = max(size, c.sizeIn(r.Bounds))
		}
	}
	unit, _, _ := strings.Cut(c.unit, "|")
	text := fmt.Sprintf("checked in all %s states of the Go code in %s with up to %s",
		abbreviate(total(l, "code")), counted(models, "model"), counted(size, unit))
	if runs := total(l, "simulation"); runs > 0 {
		text += fmt.Sprintf("; %s simulations passed", abbreviate(runs))
	}
	if total(l, "proof") > 0 {
		text += "; TLA+ rules" + outsideProof[l.Protocol] + " are proved for any size"
	}
	return text
}

// sizeIn returns the size of a model with these bounds, or 0 if they have none.
func (c claim) sizeIn(bounds string) int {
	found := regexp.MustCompile(`(\d+) (?:` + c.unit + `)`).FindStringSubmatch(bounds)
	if found == nil {
		return 0
	}
	size, _ := strconv.Atoi(found[1]) // it has only digits
	return size
}

// total returns the figure of a protocol's cell in the matrix.
func total(l *evidence.Ladder, column string) (sum uint64) {
	for _, c := range verifyColumns {
		for i := range l.Rungs {
			if r := &l.Rungs[i]; c.name == column && columnOf(r) == column && r.Outcome == evidence.Holds {
				sum += c.count(r)
			}
		}
	}
	return sum
}
