//go:build extended

package remedies

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var listAll = flag.Bool("list", false, "print every remedy")

// exceptionsFile lists what discards data according to the scan, and has no row.
const exceptionsFile = "testdata/exceptions.txt"

// A standing is what the tests know about a passage.
type standing string

const (
	followed   standing = "followed"    // a row obeys it
	followedBy standing = "followed-by" // it is listed, with a test elsewhere that obeys it
	unfollowed standing = "unfollowed"  // it is listed, with the reason
	noRemedy   standing = "no-remedy"   // it is listed, because the scan has misread it
	harmless   standing = "harmless"    // it discards nothing, and has no row
)

// An inventory has the standing of each passage that gives advice.
type inventory struct {
	t        *testing.T
	passages []passage
	standing map[passage]standing
}

// TestEveryDestructiveRemedyIsFollowedOrListed ties the table to the texts. With -v, it
// prints how many remedies there are.
func TestEveryDestructiveRemedyIsFollowedOrListed(t *testing.T) {
	inSource := inventory{t: t, passages: messages(t), standing: map[passage]standing{}}
	inManual := inventory{t: t, standing: map[passage]standing{}}
	for _, page := range operatorsPages(t) {
		inManual.passages = append(inManual.passages, sections(t, page)...)
	}

	for _, r := range slices.Concat(table, serverRows(t)) {
		assert.NotZero(t, len(r.advice)+len(r.manual), "the row %q quotes nothing", r.name)
		for _, advice := range r.advice {
			inSource.mark(inSource.passages, "", advice, followed)
		}
		for _, q := range r.manual {
			inManual.mark(sections(t, q.page), "", q.text, followed)
		}
	}
	for _, e := range exceptions(t) {
		if strings.HasSuffix(e.place, ".go") {
			inSource.except(e)
		} else {
			inManual.except(e)
		}
	}

	inSource.report("messages")
	inManual.report("sections of the operator's pages")
}

// mark gives a standing to the one passage that has a text, at a place or anywhere.
func (v inventory) mark(among []passage, place, text string, s standing) {
	var matches []passage
	for _, p := range among {
		if strings.Contains(p.text, text) && (place == "" || p.place == place) && !slices.Contains(matches, p) {
			matches = append(matches, p)
		}
	}
	// A short message may be a part of a longer one.
	if i := slices.IndexFunc(matches, func(p passage) bool { return p.text == text }); i >= 0 {
		matches = matches[i : i+1]
	}
	if len(matches) != 1 {
		v.t.Errorf("%d passages have %q %s, expected one. If the text has changed, make its row or exception match it: %.200q",
			len(matches), text, place, matches)
		return
	}
	p := matches[0]
	if s != followed && (v.standing[p] == followed || !p.discardsData()) {
		v.t.Errorf("%s: the exception for %q is needless: delete it from %s", p.place, text, exceptionsFile)
		return
	}
	v.standing[p] = s
}

func (v inventory) except(e exception) {
	if e.standing == followedBy {
		requireTest(v.t, e)
	}
	v.mark(v.passages, e.place, e.text, e.standing)
}

// requireTest checks that the test of a followed-by group exists. Its file must quote
// each message, as a row does.
func requireTest(t *testing.T, e exception) {
	dir, name, _ := strings.Cut(e.reason, " ")
	files, err := fs.Glob(repository, dir+"/*_test.go")
	require.NoError(t, err)
	for _, file := range files {
		source, err := fs.ReadFile(repository, file)
		require.NoError(t, err)
		if strings.Contains(string(source), "\nfunc "+name+"(t *testing.T) {") {
			quoted := strings.Contains(string(source), e.text) // a failure of Contains would print the whole file
			assert.True(t, quoted, "%s does not quote %q", file, e.text)
			return
		}
	}
	t.Errorf("%s: the directory %s has no test %q", exceptionsFile, dir, name)
}

// report fails for each destructive remedy without a standing, and logs the counts.
func (v inventory) report(what string) {
	var all, destructive, allFollowed, destructiveFollowed int
	for _, p := range v.passages {
		s := v.standing[p]
		if s == noRemedy || s == "" && !p.advises() {
			continue
		}
		if s == "" && p.discardsData() {
			v.t.Errorf("%s: this advice discards data or identity, so add a row that follows it, or list it in %s:\n%q",
				p.place, exceptionsFile, excerpt(p))
		} else if s == "" {
			s = harmless
		}
		all++
		if p.discardsData() {
			destructive++
		}
		isFollowed := s == followed || s == followedBy
		if isFollowed {
			allFollowed++
		}
		if isFollowed && p.discardsData() {
			destructiveFollowed++
		}
		if *listAll {
			fmt.Printf("%s\t%s\t%.300q\n", s, p.place, p.text)
		}
	}
	v.t.Logf("%s: %d give advice, and tests follow %d; %d discard data or identity, and tests follow %d of those",
		what, all, allFollowed, destructive, destructiveFollowed)
}

// excerpt returns the part of a passage that discards data.
func excerpt(p passage) string {
	at := discards.FindStringIndex(p.text)
	return p.text[max(0, at[0]-60):min(len(p.text), at[1]+60)]
}

// An exception is a line of exceptionsFile.
type exception struct {
	standing standing
	// reason is "DIRECTORY TestName" for followedBy.
	reason      string
	place, text string
}

// exceptions parses exceptionsFile. A line "STANDING: REASON" begins a group. Each
// indented line has a place, and may have " | " and a part of the text.
func exceptions(t *testing.T) []exception {
	content, err := os.ReadFile(exceptionsFile)
	require.NoError(t, err)
	var found []exception
	var group exception
	for line := range strings.Lines(string(content)) {
		trimmed := strings.TrimSpace(line)
		switch {
		case trimmed == "" || line[0] == '#':
		case line[0] == '\t':
			require.NotEmpty(t, group.standing, "%s: %q is in no group", exceptionsFile, trimmed)
			place, text, _ := strings.Cut(trimmed, " | ")
			found = append(found, exception{group.standing, group.reason, place, text})
		default:
			name, reason, _ := strings.Cut(trimmed, ": ")
			group = exception{standing: standing(name), reason: reason}
			require.Contains(t, []standing{followedBy, unfollowed, noRemedy}, group.standing, "%s: %q", exceptionsFile, trimmed)
			require.NotEmpty(t, reason, "%s: %q has no reason", exceptionsFile, trimmed)
		}
	}
	return found
}
