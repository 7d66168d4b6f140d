//go:build extended

package docs

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

var (
	extendedTag = regexp.MustCompile(`(?m)^//go:build .*\bextended\b`)
	deepTest    = regexp.MustCompile(`\nfunc (Test\w*)\(t \*testing\.T\) \{\n(?:\tt\.Parallel\(\)\n)?\tsample\.Deep\(`)
	// commentedCommand matches a go test command in a code block of a Go comment.
	commentedCommand = regexp.MustCompile(`(?m)^//\t(.*\bgo test .*)$`)
)

// selectors has the kinds of function that each flag of go test selects.
var selectors = map[string]*regexp.Regexp{
	"-run":   regexp.MustCompile(`^(Test|Example|Fuzz)`),
	"-fuzz":  regexp.MustCompile(`^Fuzz`),
	"-bench": regexp.MustCompile(`^Benchmark`),
	"-list":  regexp.MustCompile(``),
}

// testFunc is a test, example, fuzz target or benchmark, and what it needs to run.
type testFunc struct {
	name     string
	extended bool // the build tag
	deep     bool // TENET_FULL
}

// testIndex has the test functions of each directory.
type testIndex map[string][]testFunc

func indexTests(sources map[string]string) testIndex {
	index := testIndex{}
	for file, text := range sources {
		deep := map[string]bool{}
		for _, m := range deepTest.FindAllStringSubmatch(text, -1) {
			deep[m[1]] = true
		}
		extended := extendedTag.MatchString(text)
		dir := path.Dir(file)
		for _, m := range testName.FindAllStringSubmatch(text, -1) {
			if name := m[1]; name != "TestMain" {
				index[dir] = append(index[dir], testFunc{name, extended, deep[name]})
			}
		}
	}
	return index
}

// in returns the test functions of a package pattern, such as "kv/...".
func (x testIndex) in(pattern string) (all []testFunc) {
	parent, below := strings.CutSuffix(pattern, "...")
	for dir, tests := range x {
		if dir == pattern || below && strings.HasPrefix(dir+"/", parent) {
			all = append(all, tests...)
		}
	}
	return all
}

// flagValue returns the value of a flag, or "".
func (c invocation) flagValue(flag string) string {
	for i, arg := range c.args {
		if value, joined := strings.CutPrefix(arg, flag+"="); joined {
			return strings.Trim(value, `'"`)
		}
		if arg == flag && i+1 < len(c.args) {
			return c.args[i+1]
		}
	}
	return ""
}

// packages returns the package patterns of a go test command, from the root.
func (c invocation) packages() (all []string) {
	for i, arg := range c.args {
		isDirectoryFlag := i > 0 && c.args[i-1] == "-C"
		if strings.HasPrefix(arg, "./") && !isDirectoryFlag {
			all = append(all, path.Join(c.flagValue("-C"), arg))
		}
	}
	return all
}

// named returns the tests that the command's patterns match, and whether it has a pattern.
func (c invocation) named(tests []testFunc) (matched []testFunc, hasPattern bool) {
	for flag, kind := range selectors {
		top, _, _ := strings.Cut(c.flagValue(flag), "/")
		pattern, err := regexp.Compile(top)
		if top == "" || err != nil { // TestGoTestCommands reports an invalid pattern
			continue
		}
		hasPattern = true
		for _, test := range tests {
			if kind.MatchString(test.name) && pattern.MatchString(test.name) {
				matched = append(matched, test)
			}
		}
	}
	return matched, hasPattern
}

// missing returns what a go test command needs to run the tests that it names.
func (x testIndex) missing(c invocation) (all []string) {
	isExtended := func(f testFunc) bool { return f.extended }
	isQuick := func(f testFunc) bool { return !f.extended }
	isDeep := func(f testFunc) bool { return f.deep }
	hasTag := slices.Contains(strings.Split(c.flagValue("-tags"), ","), "extended")
	hasFull := slices.Contains(c.env, sample.Variable+"=1")
	onlyLists := c.flagValue("-list") != ""

	needsTag, needsFull := false, false
	for _, pattern := range c.packages() {
		tests := x.in(pattern)
		named, hasPattern := c.named(tests)
		switch {
		case hasPattern:
			needsTag = needsTag || slices.ContainsFunc(named, isExtended)
			needsFull = needsFull || !onlyLists && slices.ContainsFunc(named, isDeep)
		case hasFull || !slices.ContainsFunc(tests, isQuick):
			// The command asks for all tests, or would otherwise run none.
			needsTag = needsTag || slices.ContainsFunc(tests, isExtended)
		}
	}
	if needsTag && !hasTag {
		all = append(all, "-tags extended")
	}
	if needsFull && !hasFull {
		all = append(all, sample.Variable+"=1")
	}
	return all
}

func (x testIndex) faults(p page) (faults []string) {
	for _, c := range p.invocations("go", "test") {
		for _, what := range x.missing(c) {
			faults = append(faults, "add "+what+" to go test "+strings.Join(c.args, " "))
		}
	}
	return faults
}

// A command that names a test of another tier would leave it out, and print ok.
func TestGoTestCommandsSkipNothing(t *testing.T) {
	index := indexTests(files(t, "_test.go"))
	check(t, index.faults,
		"`go test ./internal/selftest/docs`",
		"`go test -tags extended ./internal/selftest/docs -run TenetCommands`")

	for file, text := range files(t, ".go") {
		for _, m := range commentedCommand.FindAllStringSubmatch(text, -1) {
			for _, fault := range index.faults(page{blocks: []block{{info: "sh", text: m[1]}}}) {
				t.Errorf("%s: %s", file, fault)
			}
		}
	}
}

func TestWhatAGoTestCommandNeeds(t *testing.T) {
	index := testIndex{
		"mixed": {
			{name: "TestQuick"},
			{name: "FuzzQuick"},
			{name: "TestLong", extended: true},
			{name: "BenchmarkLong", extended: true},
			{name: "TestDeep", extended: true, deep: true},
		},
		"tools/tagged": {{name: "TestTool", extended: true}, {name: "FuzzTool", extended: true}},
	}
	const tag, full = "-tags extended", "TENET_FULL=1"
	for command, want := range map[string][]string{
		"go test ./...":                                         nil,
		"go test ./mixed":                                       nil,
		"go test ./mixed -run Quick":                            nil,
		"go test ./mixed -fuzz .":                               nil,
		"go test ./mixed -run Long/case":                        {tag},
		"go test -run='Quick|Long' ./mixed":                     {tag},
		"go test ./mixed -run '^$' -bench .":                    {tag},
		"go test ./mixed -run Deep":                             {tag, full},
		"go test ./mixed ./tools/tagged":                        {tag},
		"go test ./tools/...":                                   {tag},
		"go test -C ./tools ./tagged":                           {tag},
		"go test -list Deep ./mixed":                            {tag},
		"go test -list Fuzz ./...":                              {tag},
		"go test -tags proof ./tools/tagged":                    {tag},
		"go test -tags=proof,extended ./tools/tagged":           nil,
		"TENET_FULL=1 go test ./mixed":                          {tag},
		"TENET_FULL=1 go test -tags extended ./mixed -run Deep": nil,
	} {
		found := parse("page.md", "`"+command+"`").invocations("go", "test")
		require.Len(t, found, 1, command)
		require.Equal(t, want, index.missing(found[0]), command)
	}
}
