package standalone

import (
	"hash/crc32"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/check/difference"
	"github.com/tenet-go/tenet/rsm"
)

// Data beside the state, such as a sorted index, may show only in the answers to queries.

// querier is replicated.Querier.
type querier interface{ Query(query string) string }

// queriesPerStep is how many queries of App.Query follow each command.
const queriesPerStep = 4

// emptyQueries are guesses that often mean "everything".
var emptyQueries = []string{"", "{}", `""`, "0"}

// keyLike matches what may be a key in a command.
var keyLike = regexp.MustCompile(`[^\s"{}\[\]:,=]+`)

// queries returns those for the current step. They depend only on its command, so that a
// shrunk list has the same.
func (r *run) queries() []string {
	command := ""
	if steps := r.position().steps; steps > 0 {
		command = r.steps[steps-1].Command
	}
	random := rand.New(rand.NewPCG(uint64(crc32.ChecksumIEEE([]byte(command))), 7))
	if r.app.Query != nil {
		r.calling("the function Query of the Simulation")
		queries := make([]string, queriesPerStep)
		for i := range queries {
			queries[i] = r.app.Query(random)
		}
		return queries
	}

	queries := slices.Clone(emptyQueries)
	const maxWords = 16
	if words := keyLike.FindAllString(command, maxWords); len(words) > 0 {
		key := words[random.IntN(len(words))]
		if strings.Contains(command, `"`) && random.IntN(2) == 0 {
			key = `"` + key + `"`
		}
		queries = append(queries, key)
	}
	return queries
}

// checkQueries fails unless a restored instance answers as the reference does.
func (r *run) checkQueries(app rsm.StateMachine, who string) {
	if _, ok := app.(querier); !ok {
		return
	}
	for _, query := range r.queries() {
		want := r.ask(r.reference, query)
		r.noteAnswer(query, want)
		got := r.ask(app, query)
		if got == want || r.varies(query, want) {
			continue
		}
		got, want = difference.Texts(got, want)
		r.failf(complete, "for the query %#.200q, %s returns\n  %s instead of\n  %s\n"+
			"Query reads data that Snapshot leaves out, or that Restore does not rebuild: keep it in the state", query, who, got, want)
	}
}

// ask returns the answer to a query. A node survives a panic in Query, so that is one too.
func (r *run) ask(app rsm.StateMachine, query string) (answer string) {
	defer func() {
		if recover() != nil {
			answer = "a panic"
		}
	}()
	r.calling("Query")
	return app.(querier).Query(query)
}

// varies reports whether the reference has several answers to a query. That is allowed, for
// example because of the order of a map.
func (r *run) varies(query, answer string) bool {
	for range rereads {
		if r.ask(r.reference, query) != answer {
			return true
		}
	}
	return false
}

// noteAnswer finds out whether any answer of the reference depends on its state.
func (r *run) noteAnswer(query, answer string) {
	if r.answersChange {
		return
	}
	if r.blank == nil {
		r.blank = r.create()
	}
	r.answersChange = r.ask(r.blank, query) != answer
}
