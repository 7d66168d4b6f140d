//go:build extended

package architecture

import (
	"path"
	"strings"

	"github.com/tenet-go/tenet/internal/protocols"
)

// folders are those of the protocols, present and planned, and consensus are
// those on which other protocols build.
var (
	folders   = append(protocolNames(), "kv", "counter", "lock", "detector", "recovery", "balance", "scale")
	consensus = []string{"raft", "paxos", "multipaxos"}
	// buildOnConsensus are the protocols that may import consensus.
	buildOnConsensus = []string{"kv", "lock", "twopc", "multipaxos"}
	// foundations are what protocols have in common. They are as pure as a
	// protocol's core.
	foundations = []string{"quorum", "clock"}
	// coreParts are the internal packages that hold code of several cores. They
	// are as pure as the cores.
	coreParts = []string{"internal/wire", "internal/pending", "internal/private", "internal/fifo", "internal/tap"}
	// hosted are the packages that run a protocol's machine on a host, for its
	// users, besides each protocol's package group. They are not part of the core.
	hosted = []string{"detector/gossip", "lock/client", "lock/fence", "kv/client", "kv/cluster", "kv/discovery", "kv/shard/workload", "twopc/coordinator", "twopc/sqltx"}
	// aroundParts are the packages below a part of a protocol, such as kv/causal,
	// that are not part of the core.
	aroundParts = []string{"group", "client", "processes"}
)

func protocolNames() (names []string) {
	for _, p := range protocols.All() {
		if p.Within == "" {
			names = append(names, p.Name)
		}
	}
	return names
}

// thirdParty says which folders may import which modules outside their tests. A
// folder stands for itself alone, unless it ends in /... .
var thirdParty = map[string][]string{
	"linearizability":                        {"github.com/anishathalye/porcupine"},
	"linearizability/engine/wgl":             {"github.com/anishathalye/porcupine"},
	"faulttest":                              {"github.com/anishathalye/porcupine"},
	"internal/table":                         {"golang.org/x/text"},
	"explore/rapidtest":                      {"pgregory.net/rapid"},
	"explore/evidence/evidencetest":          {"github.com/stretchr/testify"},
	"rsm/replog/logtest":                     {"github.com/stretchr/testify"},
	"internal/harness/faultrun/faultruntest": {"github.com/stretchr/testify", "go.uber.org/goleak"},
	"internal/selftest/agreetest":            {"github.com/stretchr/testify", "pgregory.net/rapid"},
	"internal/selftest/release7":             {"github.com/stretchr/testify"},
	"internal/selftest/kvdraw":               {"pgregory.net/rapid"},
	"internal/selftest/indoubt":              {"github.com/stretchr/testify"},
	"internal/selftest/fuzzing/checkfuzz":    {"github.com/stretchr/testify"},
	"machine/machinetest":                    {"github.com/stretchr/testify", "pgregory.net/rapid"},
	"cmd/tenet/...":                          {"github.com/spf13/cobra", "github.com/spf13/pflag", "golang.org/x/term"},
}

// protocolOf returns the protocol to which a folder belongs, and whether the
// folder is of its core: raft/rafttest joins raft to its checkers, and
// detector/group joins the detector to a host.
func protocolOf(dir string) (protocol string, core bool) {
	if dir == "balance" {
		// Users import the pool under the protocol's name. It is a clock, a lock and
		// adapters around balance/choose, which makes all decisions and is the core.
		return dir, false
	}
	for _, p := range folders {
		if under(dir, p) {
			// Package recovery starts nodes for its users. Its core is below it.
			return p, dir != "recovery" && !underAny(dir, append(hosted, path.Join(p, "group"), path.Join(p, p+"test"))...) && !aroundPart(dir)
		}
	}
	return "", false
}

// isScalerLoop reports whether a file belongs to scale.Loop, which joins the policy
// to a clock, the lock service and a store. Users import both under one name, so
// here the border of the core runs between files.
func isScalerLoop(f *file) bool {
	return f.dir() == "scale" && strings.HasPrefix(path.Base(f.path), "loop")
}

// aroundPart reports whether a folder joins a part of a protocol to its hosts or
// its checkers, such as kv/causal/group and kv/causal/causaltest.
func aroundPart(dir string) bool {
	names := strings.Split(dir, "/")
	return len(names) > 2 && (contains(aroundParts, names[2]) || names[2] == names[1]+"test")
}

func contains(list []string, s string) bool {
	for _, e := range list {
		if e == s {
			return true
		}
	}
	return false
}

// importRule makes a rule from a question about one import: what is wrong with
// it, or "".
func importRule(name, why string, wrong func(f *file, importPath string) string) rule {
	return rule{name, why, func(t *tree) []violation {
		var found []violation
		for _, f := range t.source() {
			for _, i := range f.imports() {
				if msg := wrong(f, i.path); msg != "" {
					found = append(found, t.violationf(i.at, "imports %s: %s", i.path, msg))
				}
			}
		}
		return found
	}}
}

var importRules = []rule{
	importRule("protocols import only machine, quorum, clock, internal and the standard library",
		"a protocol is a pure machine, which users take without its checkers and hosts",
		func(f *file, importPath string) string {
			protocol, core := protocolOf(f.dir())
			if !core || isStandard(importPath) || isScalerLoop(f) && !strings.HasSuffix(importPath, "/client") {
				return ""
			}
			dir, isLocal := local(importPath)
			switch {
			case !isLocal:
				return "a third-party module"
			case underAny(dir, "machine", "internal"), underAny(dir, foundations...):
				return ""
			case contains(consensus, protocol) && dir == "rsm/replog":
				return "" // the contract that they implement
			case protocol == "recovery" && underAny(dir, "raft/quorum", "detector/estimate"), protocol == "recovery" && dir == "rsm/replog":
				return "" // a replicated log too, which counts majorities and judges silence by these pure packages
			case protocol == "kv" && dir == "detector/estimate", under(f.dir(), "kv/shard") && dir == "twopc":
				return "" // its parts judge silence, and commit across shards, by these pure packages
			}
			imported, importedCore := protocolOf(dir)
			if importedCore && (imported == protocol || contains(buildOnConsensus, protocol) && contains(consensus, imported)) {
				return ""
			}
			return "a protocol may import machine, quorum, clock, internal and its own packages, and kv, lock and twopc also raft and paxos"
		}),
	importRule("machine imports only the standard library",
		"the contract depends on nobody who keeps it",
		func(f *file, importPath string) string {
			dir, isLocal := local(importPath)
			if f.dir() != "machine" || isStandard(importPath) || isLocal && dir == "machine" {
				return ""
			}
			return "machine may import the standard library"
		}),
	importRule("quorum and clock import only machine and wire",
		"what protocols share does not depend on any of them",
		func(f *file, importPath string) string {
			dir, isLocal := local(importPath)
			if !underAny(f.dir(), foundations...) || isStandard(importPath) || isLocal && underAny(dir, "machine", "internal/wire", f.dir()) {
				return ""
			}
			return "quorum and clock may import machine and internal/wire"
		}),
	importRule("shared parts of cores import only machine",
		"code that several protocols share does not depend on any of them",
		func(f *file, importPath string) string {
			dir, _ := local(importPath)
			if !underAny(f.dir(), coreParts...) || isStandard(importPath) || dir == "machine" || underAny(dir, coreParts...) {
				return ""
			}
			return "these packages may import machine and each other"
		}),
	importRule("rsm imports only machine and small parts",
		"what consensus packages share does not depend on any of them",
		func(f *file, importPath string) string {
			dir, isLocal := local(importPath)
			if !under(f.dir(), "rsm") || f.dir() == "rsm/replog/logtest" || isStandard(importPath) {
				return ""
			}
			if isLocal && underAny(dir, "machine", "internal/wire", "internal/fifo", "internal/private", "rsm") {
				return ""
			}
			// Only the verifier compiles the proof beside the package.
			if dir == "internal/proof" && strings.HasPrefix(path.Base(f.path), "proof") {
				return ""
			}
			return "rsm may import machine, internal/wire, internal/fifo and internal/private"
		}),
	importRule("explore, tla and linearizability know no protocol",
		"a checker that knows what it checks can share its mistakes",
		func(f *file, importPath string) string {
			return noProtocol(f, importPath, "explore", "tla", "linearizability")
		}),
	importRule("host knows no protocol",
		"a host runs any machine",
		func(f *file, importPath string) string { return noProtocol(f, importPath, "host") }),
	importRule("third-party modules only where allowed",
		"who imports a package of ours gets no module that it does not need",
		func(f *file, importPath string) string {
			_, isLocal := local(importPath)
			if isLocal || isStandard(importPath) || allowedThirdParty(f.dir(), importPath) {
				return ""
			}
			return "not among the modules that " + f.dir() + " may import"
		}),
	importRule("certificate imports only history and model",
		"the checker of certificates shares no code with the engines",
		func(f *file, importPath string) string {
			dir, _ := local(importPath)
			trusted := f.dir() == certificateDir || f.dir() == prefixProofDir
			if !trusted || isStandard(importPath) || contains([]string{"linearizability/history", "linearizability/model"}, dir) {
				return ""
			}
			return "the checker of certificates may import history, model and the standard library"
		}),
	importRule("certificates of transactions import only what they are about",
		"the checkers of proofs share no code with the engines",
		func(f *file, importPath string) string {
			dir, _ := local(importPath)
			allowed := []string{"linearizability/history", transactionDir + "/txn", transactionDir + "/proof", transactionDir + "/isolation"}
			if !contains(transactionCertificates, f.dir()) || isStandard(importPath) || contains(allowed, dir) {
				return ""
			}
			return "a checker of proofs may import history, txn, proof, isolation and the standard library"
		}),
}

const transactionDir = "linearizability/transaction"

var transactionCertificates = []string{transactionDir + "/certificate", transactionDir + "/causal/certificate"}

func noProtocol(f *file, importPath string, roots ...string) string {
	dir, _ := local(importPath)
	if protocol, _ := protocolOf(dir); protocol != "" && underAny(f.dir(), roots...) {
		return "a package of the protocol " + protocol
	}
	return ""
}

func allowedThirdParty(dir, importPath string) bool {
	for where, modules := range thirdParty {
		root, below := strings.CutSuffix(where, "/...")
		if dir == root || below && under(dir, root) {
			if underAny(importPath, modules...) {
				return true
			}
		}
	}
	return false
}
