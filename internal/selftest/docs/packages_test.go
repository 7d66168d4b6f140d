//go:build extended

package docs

import (
	"go/doc"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

var (
	unlisted = regexp.MustCompile(`(^|/)(internal|testdata|bench)(/|$)`)
	audience = regexp.MustCompile(`for (applications|protocol authors|Tenet's own tests)`)
)

// packageComments returns the comment of each importable package, by directory.
func packageComments(t *testing.T) map[string]string {
	comments := map[string]string{}
	for file, parsed := range publicFiles(t) {
		if parsed.Name.Name != "main" {
			comments[path.Dir(file)] += parsed.Doc.Text()
		}
	}
	return comments
}

func firstSentence(text string) string { return new(doc.Package).Synopsis(text) }

func TestPackagesNameTheirAudience(t *testing.T) {
	for dir, text := range packageComments(t) {
		if _, isProtocol := startCalls[dir]; !isProtocol {
			assert.Regexp(t, audience, firstSentence(text), "%s: the first sentence must name the audience", dir)
			continue
		}
		// Users look up a protocol by its name, and must not be turned away.
		assert.NotContains(t, firstSentence(text), "protocol authors", "%s: first say what the protocol does for a user", dir)
		unwrapped := strings.ReplaceAll(text, "\n", " ")
		assert.Regexp(t, audience, unwrapped, "%s: the comment must name the audience", dir)
	}
}

// The lint section lets Tenet import a deprecated package only if the notice
// begins with these words.
const testOnlyNotice = "This package exists only to test Tenet itself."

func TestPackagesForOwnTestsAreDeprecated(t *testing.T) {
	assert.Contains(t, read(t, ".ci/lint.sh"), regexp.QuoteMeta(testOnlyNotice))
	const paragraph = "\n\nDeprecated: " + testOnlyNotice
	for dir, text := range packageComments(t) {
		forOwnTests := strings.Contains(firstSentence(text), "for Tenet's own tests")
		// Users run the fuzz targets, although they do not import them.
		isFuzz := dir == "fuzz" || strings.HasPrefix(dir, "fuzz/")
		marked := strings.Contains(text, paragraph)
		if forOwnTests && !isFuzz {
			assert.True(t, marked, "%s: add a paragraph that begins with %q", dir, strings.TrimSpace(paragraph))
		} else {
			assert.False(t, marked, "%s: a package for users must not be deprecated as test-only", dir)
		}
	}
}
