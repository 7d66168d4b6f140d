//go:build extended

package docs

import (
	"flag"
	"fmt"
	"go/ast"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// A command is tenet, tenet-kv or a subcommand, as its help describes it.
type command struct {
	path  string
	flags map[string]bool
	subs  map[string]*command
}

var (
	helpFlag       = regexp.MustCompile(`(?m)^  (?:-\w,|   ) --([\w-]+)`)
	helpSubcommand = regexp.MustCompile(`(?m)^([a-z][\w-]*)\t`)
)

func readCommand(t *testing.T, program string, args ...string) *command {
	output := func(args ...string) string {
		out, err := exec.Command(program, args...).Output()
		require.NoError(t, err, "%s %s", program, args)
		return string(out)
	}
	c := &command{strings.Join(append([]string{program}, args...), " "), map[string]bool{}, map[string]*command{}}
	help := output(append(slices.Clip(args), "--help")...)
	for _, f := range helpFlag.FindAllStringSubmatch(help, -1) {
		c.flags[f[1]] = true
	}
	if !strings.Contains(help, " [command]\n") {
		return c
	}
	for _, sub := range helpSubcommand.FindAllStringSubmatch(output(slices.Concat([]string{"__complete"}, args, []string{""})...), -1) {
		if program == "tenet" && sub[1] == "kv" && len(args) == 0 {
			c.subs["kv"] = readCommand(t, "tenet-kv")
			continue
		}
		c.subs[sub[1]] = readCommand(t, program, append(slices.Clip(args), sub[1])...)
	}
	return c
}

// find returns the command that the first words name, and the other words.
func (c *command) find(words []string) (*command, []string) {
	for len(words) > 0 && c.subs[words[0]] != nil {
		c = c.subs[words[0]]
		words = words[1:]
	}
	return c, words
}

// takes reports whether the command or one below it has a flag.
func (c *command) takes(name string) bool {
	for _, sub := range c.subs {
		if sub.takes(name) {
			return true
		}
	}
	return c.flags[name]
}

var (
	// readers are the commands that read a history, and checkers those that check it.
	readers  = []string{"history check", "history shrink", "history visualize", "history convert"}
	checkers = readers[:3]
	loaders  = []string{"spec check", "spec eval", "spec prove", "spec trace"}
)

// printedBy has the commands that print the messages of each file or directory.
// The longest prefix counts. Each of the commands must take each flag that such a
// message names without a command. For a command with subcommands, one of those
// suffices. A file of cmd/tenet that is named after its command, such as
// spec_check_storage.go, needs no entry.
var printedBy = map[string][]string{
	"cmd/tenet/causal.go":        {"history check"},
	"cmd/tenet/check":            {"history check"},
	"cmd/tenet/convert.go":       {"history convert"},
	"cmd/tenet/differences.go":   checkers,
	"cmd/tenet/follow.go":        {"history check"},
	"cmd/tenet/generate.go":      {"history generate"},
	"cmd/tenet/input.go":         {"history"},
	"cmd/tenet/internal/lemmas/": {"spec prove"},
	"cmd/tenet/levels.go":        {"history check"},
	"cmd/tenet/node_backup.go":   {"node"},
	"cmd/tenet/node_members.go":  {"node"},
	"cmd/tenet/report.go":        checkers,
	"cmd/tenet/shrink.go":        {"history shrink"},
	"cmd/tenet/transactions":     {"history check"},
	"cmd/tenet/visualize.go":     {"history visualize"},
	"cmd/tenet/workload.go":      {"history check"},

	"bench/kv/main.go":                {"kv"},
	"detector/quality/":               {"detector"},
	"explore/evidence/rules.go":       {"verify"},
	"faulttest/checker.go":            {"history check"},
	"internal/creation/":              {"node"},
	"internal/table/number.go":        {"detector", "scale"},
	"internal/table/time.go":          readers,
	"internal/unblock/files.go":       {"kv"}, // they name the flags of the node that is unblocked
	"kv/server/":                      {"kv"},
	"linearizability/":                checkers,
	"linearizability/follow/":         {"history check"},
	"linearizability/format/":         readers,
	"linearizability/format/draft.go": checkers,
	"lock/client/longest.go":          {"lock"},
	"lock/locktest/":                  {"explore lock"},
	"raft/rafttest/":                  {"simulate raft"},
	"replicated/internal/offline/":    {"node"},
	"scale/":                          {"scale"},
	"tla/":                            loaders,
	"tla/check/":                      {"spec check"},
	"tla/errors.go":                   {"spec check"},
	"tla/eval/claims.go":              {"spec check", "spec prove", "spec trace"},
	"tla/internal/paged/":             {"spec check"},
	"tla/smt/":                        {"spec prove"},
	"tla/trace/":                      {"spec trace"},
}

// foreignFlags has the flags of other programs that messages name.
var foreignFlags = []string{
	"-ldflags", "-short", "-timeout", // go
	"-deadlock", "-dump", // TLC
	"--bin", "--consistency-models", // Maelstrom
}

// proseWords has the words that follow a command in a sentence or in the name of a
// format, and are not meant as its subcommand.
var proseWords = strings.Fields("all can finds has is needs runs uses was  checkpoint gossip service")

// flagChecker checks the commands and flags in messages.
type flagChecker struct {
	tenet *command
	// node has the flags that the library gives to an application.
	node flag.FlagSet
	// own has the strings that each directory passes to a function such as
	// flag.Int, and so the names of its own flags.
	own declarations
}

func newFlagChecker(t *testing.T, c codebase) *flagChecker {
	f := &flagChecker{tenet: readCommand(t, "tenet"), own: declarations{}}
	cluster.Flags(&f.node)
	new(replicated.Naming).Flags(&f.node)
	for file, parsed := range c.files {
		for node := range ast.Preorder(parsed) {
			if call, ok := node.(*ast.CallExpr); ok && registersFlag.MatchString(typeName(call.Fun)) {
				for _, argument := range call.Args {
					f.own.add(path.Dir(file), c.evaluate(path.Dir(file), argument))
				}
			}
		}
	}
	return f
}

var (
	registersFlag = regexp.MustCompile(`^(Bool|String|U?[iI]nt(64)?|Float64|Duration|Text)?(Var|Func)?$`)
	// commandLine matches a command up to the end of its clause.
	commandLine = regexp.MustCompile(`(?:^|[\s("\x60]|cmd/)tenet(-kv)? ((?:[^\n,;:()"\x60|.]|[,:.]\S)*)`)
	// otherProgram matches the command lines of programs that are not ours.
	otherProgram = regexp.MustCompile(`\b(?:go (?:test|run|build|install|vet|list|tool)|git|java|docker|etcdctl|etcdutl|kubectl|curl|rm|mvn)\b[^\n;]*`)
	flagName     = regexp.MustCompile(`(?:^|[\s("\x60\[])(--?)([a-z][a-z0-9]+(?:-[a-z0-9]+)*)([-%*]*)`)
	plainWord    = regexp.MustCompile(`^[a-z][a-z-]*$`)
	// conjunction ends a command line within a sentence.
	conjunction = regexp.MustCompile(`(?:^| )(?:or|and|then|instead|but|tenet) `)
	formatName  = regexp.MustCompile(`^tenet [a-z ]+, format \d`)
)

func (f *flagChecker) faults(m message) (faults []string) {
	rest := formatName.ReplaceAllString(m.text, "")
	for {
		at := commandLine.FindStringSubmatchIndex(rest)
		if at == nil {
			break
		}
		line := conjunction.Split(rest[at[4]:at[5]], 2)[0]
		end := at[4] + len(line)
		if at[2] >= 0 {
			line = "kv " + line
		}
		faults = append(faults, f.faultsOfCommandLine(line)...)
		rest = rest[:at[0]] + ";" + rest[end:]
	}
	for _, match := range flagName.FindAllStringSubmatch(otherProgram.ReplaceAllString(rest, ""), -1) {
		if isWhole := match[3] == ""; isWhole && !slices.Contains(foreignFlags, match[1]+match[2]) {
			faults = append(faults, f.faultsOfFlag(m.file, match[1], match[2])...)
		}
	}
	return faults
}

// faultsOfCommandLine takes the words after "tenet".
func (f *flagChecker) faultsOfCommandLine(line string) (faults []string) {
	line, _, _ = strings.Cut(line, " -- ") // another program follows
	c, rest := f.tenet.find(strings.Fields(line))
	if len(c.subs) > 0 && len(rest) > 0 && plainWord.MatchString(rest[0]) && !slices.Contains(proseWords, rest[0]) {
		return []string{fmt.Sprintf("%s has no command %q (if that is prose, add it to proseWords)", c.path, rest[0])}
	}
	for _, match := range flagName.FindAllStringSubmatch(line, -1) {
		if match[1] == "--" && match[3] == "" && !c.takes(match[2]) {
			faults = append(faults, fmt.Sprintf("%s has no flag --%s", c.path, match[2]))
		}
	}
	return faults
}

// faultsOfFlag checks a flag that a message names without a command.
func (f *flagChecker) faultsOfFlag(file, dashes, name string) (faults []string) {
	commands := f.printers(file)
	// The standard package flag takes either number of dashes, but we write one.
	isOwn := f.own[path.Dir(file)][name]
	if dashes == "-" && (isOwn || f.node.Lookup(name) != nil) {
		return nil
	}
	if commands == nil && !isOwn {
		return []string{fmt.Sprintf("no flag %s%s is known here (if a command prints this, add the file to printedBy)", dashes, name)}
	}
	for _, c := range commands {
		if !c.takes(name) {
			faults = append(faults, fmt.Sprintf("%s has no flag --%s", c.path, name))
		}
	}
	return faults
}

// printers returns the commands that print the messages of a file, if any do.
func (f *flagChecker) printers(file string) (commands []*command) {
	for prefix := file; prefix != ""; prefix = prefix[:len(prefix)-1] {
		for _, name := range printedBy[prefix] {
			c, rest := f.tenet.find(strings.Fields(name))
			if len(rest) > 0 {
				panic("printedBy has the unknown command " + name)
			}
			commands = append(commands, c)
		}
		if commands != nil {
			return commands
		}
	}
	if path.Dir(file) != "cmd/tenet" {
		return nil
	}
	c, _ := f.tenet.find(strings.Split(strings.TrimSuffix(path.Base(file), ".go"), "_"))
	if c == f.tenet {
		return nil
	}
	return []*command{c}
}

// checkFlagsOfMessages needs tenet and tenet-kv in PATH.
func checkFlagsOfMessages(t *testing.T) {
	c := readCodebase(t)
	checkMessages(t, c, newFlagChecker(t, c).faults,
		message{"p.go", `"run tenet " + nothing`},
		message{"p.go", `"run \"tenet node " + nothing + "\""`},
		message{"p.go", `"run tenet-kv snapshot nothing"`},
		message{"p.go", `"run tenet node status --force"`},
		message{"p.go", `"run tenet kv get " + key + " --dir data"`},
		message{"p.go", `"set Dir (flag -directory)"`},
		message{"tla/load.go", `"name one with --config"`}, // only spec check has it
		message{"cmd/tenet/spec_check.go", `"use --follow"`},
		message{"kv/server/watch.go", `"raise --watch-memory"`},
	)
}
