package explain

import "github.com/tenet-go/tenet/linearizability/transaction/isolation"

// meaning is another name of an anomaly, and its meaning.
type meaning struct{ also, text string }

// meanings has the known anomalies, without the orders that they need (Adya
// 1999, §3 and §4; Berenson et al., SIGMOD 1995; Elle, VLDB 2020, §4; Biswas
// and Enea, OOPSLA 2019, §2).
var meanings = map[isolation.Anomaly]meaning{
	isolation.G0:  {"dirty writes", "Transactions overwrote each other's writes, in different orders on different keys."},
	isolation.G1a: {"aborted read", "A transaction read a write of a failed transaction."},
	isolation.G1b: {"intermediate read", "A transaction read a version that its writer later overwrote."},
	isolation.G1c: {"circular information flow", "Each of these transactions saw or overwrote what the one before it wrote, all the way round."},
	isolation.GSingle: {"read skew", "A transaction saw some writes and missed earlier ones: its reads do not come from a " +
		"single moment."},
	isolation.GNonadjacent: {"long fork, for instance", "Transactions missed each other's writes in a way that no snapshots of one history explain, even though no " +
		"two anti-dependencies (rw) of the cycle follow one another."},
	isolation.G2Item:            {"write skew, for instance", "Each of these transactions missed what the next one wrote, or saw it: no serial order explains all of their reads."},
	isolation.LostUpdate:        {"", "Two transactions read the same version, and each replaced it without having seen the other's write: one of the two updates is lost."},
	isolation.Internal:          {"", "A transaction did not read its own write."},
	isolation.NonRepeatableRead: {"fuzzy read", "A transaction read a key twice and found different versions."},
	isolation.FutureRead:        {"", "A transaction read what it wrote only afterwards."},
	isolation.GarbageRead:       {"", "A transaction read a value that was never written."},
	isolation.DirtyUpdate:       {"", "A committed transaction built on a write of a failed transaction."},
	isolation.IncompatibleOrder: {"", "Two reads of a list disagree about its elements: no order of the appends explains both."},
	isolation.DuplicateElements: {"", "A list has an element twice that was appended once."},
	isolation.CyclicVersions:    {"", "The assumptions about the database order the versions of a key in a cycle."},
	isolation.NonMonotonicRead:  {"", "A transaction read from another transaction, and then read a version older than that one wrote."},
	isolation.StaleRead:         {"", "A transaction missed a write that came before it."},
	isolation.FracturedRead:     {"", "A transaction saw one of another's writes, and missed another of them."},
	isolation.CausalityViolation: {"", "A transaction saw an effect and missed its cause: something that was known to those whose writes " +
		"it read."},
	isolation.CyclicCausality: {"", "Session order and reads lead from a transaction back to itself: an effect was seen before its cause."},
}

// patterns has the patterns of package causal, which violate guarantees about
// single operations (Bouajjani et al., POPL 2017, table 1; Terry et al., PDIS
// 1994).
var patterns = map[isolation.Anomaly]string{
	"CyclicCO":                   "Operations are causally before themselves: an effect was seen before its cause.",
	"WriteCOInitRead":            "A read returned the initial value of a key, though it comes causally after a write to it.",
	"ThinAirRead":                "A read returned a value that was never written.",
	"WriteCORead":                "A read returned what had been overwritten causally before the read.",
	"CyclicCF":                   "The reads disagree about the order of writes: no single order of them explains what all sessions saw.",
	"WriteHBInitRead":            "A session read the initial value of a key, though its other reads show that a write to it came before.",
	"CyclicHB":                   "The reads of one session allow no order of the writes.",
	"aborted-read":               "A read returned the value of a failed write.",
	"read-your-writes-violation": "A session did not see its own write.",
	"monotonic-reads-violation":  "A session read something older than it had read before.",
}

// needs says what it means if a cycle has edges of an order.
var needs = map[isolation.Order]string{
	isolation.Session: " The cycle needs the order of a process: without it, the transactions could be ordered.",
	isolation.RealTime: " The cycle needs real time: if transactions could take effect before their call or after their return, " +
		"they could be ordered.",
}

// stale has the anomalies that are a kind of read skew. They are called stale
// reads if they need an order.
var stale = map[isolation.Anomaly]bool{
	isolation.GSingle: true, isolation.NonMonotonicRead: true, isolation.FracturedRead: true, isolation.CausalityViolation: true,
}

// Also returns another common name of an anomaly, or "" if there is none.
// Anomalies that need the order of a process or real time have none.
func Also(a isolation.Anomaly) string {
	return meanings[a].also
}

// Meaning returns the meaning of an anomaly in one or two sentences, or "" if
// its name is unknown.
func Meaning(a isolation.Anomaly) string {
	name, order := a.Split()
	switch {
	case meanings[name].text == "":
		return patterns[a]
	case order != isolation.Unordered && stale[name]:
		return "A transaction missed a write that was there before it: a stale read." + needs[order]
	}
	return meanings[name].text + needs[order]
}
