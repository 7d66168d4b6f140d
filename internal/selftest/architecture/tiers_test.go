//go:build extended

package architecture

import (
	"go/ast"
	"go/build/constraint"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
)

const hasQuickTests = "go test without a tag tests every production package"

var tierRules = []rule{
	{hasQuickTests, "go test would print [no test files] and succeed, whatever the package does", checkQuickTests},
}

// checkQuickTests finds the production packages that have tests, but none that
// runs without the tag extended. It covers all modules of the workspace.
func checkQuickTests(t *tree) []violation {
	found := onlyExtendedTests(t, ".")
	for _, dir := range nestedModules(t.root) {
		nested, err := loadBelow(t.root, dir)
		if err != nil {
			return append(found, violation(dir+": "+err.Error()))
		}
		found = append(found, onlyExtendedTests(nested, dir)...)
	}
	return found
}

// workspaceUse matches a nested module in the use block of go.work.
var workspaceUse = regexp.MustCompile(`(?m)^\s*\./(\S+)\s*$`)

func nestedModules(root fs.FS) (dirs []string) {
	workspace, _ := fs.ReadFile(root, "go.work") // without it, there are none
	for _, match := range workspaceUse.FindAllSubmatch(workspace, -1) {
		dirs = append(dirs, string(match[1]))
	}
	return dirs
}

func loadBelow(root fs.FS, dir string) (*tree, error) {
	below, err := fs.Sub(root, dir)
	if err != nil {
		return nil, err
	}
	return load(below)
}

// onlyExtendedTests checks one module, whose directory is moduleDir.
func onlyExtendedTests(t *tree, moduleDir string) (found []violation) {
	quick := map[string]bool{}
	extended := map[string]bool{}
	for _, f := range t.files {
		if !f.isTest() || !f.declaresTests() {
			continue
		}
		dir := path.Join(moduleDir, f.dir())
		if f.buildsWith() {
			quick[dir] = true
		} else if f.buildsWith("extended") {
			extended[dir] = true
		}
	}
	for _, dir := range slices.Sorted(maps.Keys(extended)) {
		if IsProduction(dir) && !quick[dir] {
			found = append(found, violation(dir+": all tests have the tag extended: remove it from the fast ones"))
		}
	}
	return found
}

// testName matches the functions that go test runs as tests. An example does not
// count, because it may only be compiled.
var testName = regexp.MustCompile(`^(Test|Fuzz)($|[^a-z])`)

func (f *file) declaresTests() bool {
	return slices.ContainsFunc(f.syntax.Decls, func(d ast.Decl) bool {
		function, ok := d.(*ast.FuncDecl)
		return ok && function.Recv == nil && function.Name.Name != "TestMain" && testName.MatchString(function.Name.Name)
	})
}

// buildLine matches a file's build constraint.
var buildLine = regexp.MustCompile(`(?m)^//go:build .*$`)

// buildsWith reports whether a file's constraint holds with these tags, on the
// system that is fully tested.
func (f *file) buildsWith(tags ...string) bool {
	header := f.source[:f.syntax.Package-f.syntax.FileStart]
	expression, err := constraint.Parse(string(buildLine.Find(header)))
	if err != nil {
		return true // it has no constraint
	}
	return expression.Eval(func(tag string) bool {
		return slices.Contains(tags, tag) || tag == "linux" || tag == "unix" || tag == "amd64"
	})
}

// testFile returns a file with a build constraint, unless that is "", and a function.
func testFile(tags, function string) string {
	source := goFile("p", "func "+function+"() {}")
	if tags == "" {
		return source
	}
	return "//go:build " + tags + "\n\n" + source
}

var (
	quickTest    = testFile("", "TestFast")
	extendedTest = testFile("extended", "TestSlow")
)

var tierFixtures = []fixture{
	{hasQuickTests, "both tiers", map[string]string{"host/a_test.go": quickTest, "host/b_test.go": extendedTest}, nil},
	{hasQuickTests, "a test for one system", map[string]string{
		"host/a_test.go": testFile("unix", "FuzzFast"), "host/b_test.go": extendedTest,
	}, nil},
	{hasQuickTests, "no tests", one("host/a.go", goFile("host")), nil},
	{hasQuickTests, "test equipment", map[string]string{
		"internal/harness/a_test.go": extendedTest, "raft/rafttest/a_test.go": extendedTest, "examples/shop/a_test.go": extendedTest,
	}, nil},
	{hasQuickTests, "only tagged tests", map[string]string{
		"host/a_test.go": quickTest, "host/internal/loop/a_test.go": extendedTest,
		"internal/roster/a_test.go": testFile("extended && linux", "TestSlow"),
	}, []string{"host/internal/loop: all tests", "internal/roster: all tests"}},
	{hasQuickTests, "untagged files without a test", map[string]string{
		"host/a_test.go": testFile("", "TestMain"), "host/b_test.go": testFile("", "Example"),
		"host/c_test.go": testFile("proof", "TestProof"), "host/d_test.go": extendedTest,
	}, []string{"host: all tests"}},
	{hasQuickTests, "a nested module", map[string]string{
		"go.work": "use (\n\t.\n\t./kv/server\n)\n", "kv/server/go.mod": "module server",
		"kv/server/a_test.go": quickTest, "kv/server/internal/meta/a_test.go": extendedTest,
	}, []string{"kv/server/internal/meta: all tests"}},
}
