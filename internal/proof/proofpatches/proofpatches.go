// Package proofpatches reads what the proof of a package is expected to do with
// each injected bug and refactoring, for Tenet's own tests. The format is in
// docs/internals/verifier.md.
package proofpatches

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
)

// Expectation is what a line of testdata/proof/expected.txt says about one patch.
type Expectation struct {
	// Name is the file name of the patch, without its directory and extension.
	Name string
	// Patch is its path from the root of the checkout, with slashes.
	Patch string
	// Verdict is "fails", "passes", "outside" or "refused".
	Verdict string
	// Fields are the rest of the line.
	Fields []string
}

// fieldCounts has the numbers of fields that may follow each verdict.
var fieldCounts = map[string][]int{"fails": {3}, "passes": {1, 2}, "outside": {1}, "refused": {1}}

// Read returns an expectation for each patch of a proved package. A patch without
// a line is an error, and so is a line without a patch.
func Read(root, core string) (all []Expectation, err error) {
	checkout := os.DirFS(root)
	file := path.Join(core, "testdata/proof/expected.txt")
	table, err := fs.ReadFile(checkout, file)
	if err != nil {
		return nil, err
	}
	unmatched, err := patchesOf(checkout, core)
	if err != nil {
		return nil, err
	}

	for line := range strings.Lines(string(table)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		fields := strings.Split(line, " |") // a regular expression has no space before its bars
		for i := range fields {
			fields[i] = strings.TrimSpace(fields[i])
		}
		if len(fields) < 2 || !slices.Contains(fieldCounts[fields[1]], len(fields)-2) {
			return nil, fmt.Errorf("%s: unknown verdict, or wrong number of fields: %s", file, line)
		}

		var rest []string
		for _, patch := range unmatched {
			name := strings.TrimSuffix(path.Base(patch), ".patch")
			if matches, _ := path.Match(fields[0], name); matches { // a malformed pattern matches nothing
				all = append(all, Expectation{Name: name, Patch: patch, Verdict: fields[1], Fields: fields[2:]})
			} else {
				rest = append(rest, patch)
			}
		}
		if len(rest) == len(unmatched) {
			return nil, fmt.Errorf("%s: no patch of the package is left for this line: %s", file, line)
		}
		unmatched = rest
	}
	if len(unmatched) > 0 {
		return nil, fmt.Errorf("%s has no line for %s: add one", file, unmatched[0])
	}
	return all, nil
}

// patchesOf returns the patches of the proof, and the injected bugs that change a
// file of the core, or of the packages that its steps call.
func patchesOf(checkout fs.FS, core string) ([]string, error) {
	patches, err := fs.Glob(checkout, core+"/testdata/proof/*.patch")
	if err != nil {
		return nil, err
	}
	injected, err := fs.Glob(checkout, proof.BugsOf(core)+"/*.patch")
	if err != nil {
		return nil, err
	}
	inCore := regexp.MustCompile(`(?m)^\+\+\+ b/(` + core + `(/progress|/quorum)?|quorum|internal/pending)/\w+\.go`)
	for _, name := range injected {
		text, err := fs.ReadFile(checkout, name)
		if err != nil {
			return nil, err
		}
		if inCore.Match(text) {
			patches = append(patches, name)
		}
	}
	return patches, nil
}
