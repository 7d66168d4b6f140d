//go:build linux

package transfer

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/tenet-go/tenet/internal/sqlserver"
)

var runStories = flag.Bool("stories", false, "run the stories, which start PostgreSQL, MariaDB and MySQL; see "+sqlserver.MySQLVariable)

// A result is how a transfer with a commit record has ended.
type result string

const (
	committed result = "atomic"         // in both databases, without a report
	doubted   result = "atomic+damaged" // in both databases, and reported since one cannot tell
	damaged   result = "damaged"        // in one database, and reported until it is resolved
	unnoticed result = "unnoticed"      // in one database or in none, without a trace
)

// A story is a fault during the commits of a stage's transfers.
type story struct {
	name    string
	replica replication
	// skip returns why the story cannot happen to a database, or "".
	skip func(*product) string
	// setUp runs before the applications start.
	setUp func(*stage)
	// risk has the setting that Open must refuse, by product. The story then claims NoFailover.
	risk map[string]string
	play func(*stage)
	want func(*product, variant) result
}

func always(r result) func(*product, variant) result {
	return func(*product, variant) result { return r }
}

func loseConnections(s *stage) {
	s.prepare()
	s.commit()
	s.killSessions()
	s.resume()
}

// failOverWhileCommitsWait gives recovery time to draw a wrong conclusion from
// commits that only the primary has.
func failOverWhileCommitsWait(s *stage) {
	s.commit()
	s.resume()
	s.awaitProblem("committing transactions")
	s.awaitRounds()
	s.crashApplications()
	s.failOver()
	s.resume()
}

var stories = []story{
	{
		name: "a synchronous replica lacks the commit", replica: synchronous,
		play: func(s *stage) {
			s.prepare()
			s.disconnectReplica()
			failOverWhileCommitsWait(s)
		},
		want: always(committed),
	},
	{
		name: "a replica lacks the prepare at the default wait point", replica: synchronous,
		skip: func(p *product) string {
			if p.name != "MariaDB" {
				return "by default, it acknowledges a prepare only after its synchronous replica"
			}
			return ""
		},
		setUp: func(s *stage) { s.exec(s.admin, "SET GLOBAL rpl_semi_sync_master_wait_point = DEFAULT") },
		risk:  map[string]string{"MariaDB": "rpl_semi_sync_master_wait_point is AFTER_COMMIT"},
		play: func(s *stage) {
			s.disconnectReplica()
			s.prepare()
			failOverWhileCommitsWait(s)
		},
		want: always(damaged),
	},
	{
		name: "an asynchronous replica lacks the prepare", replica: asynchronous,
		risk: map[string]string{
			"PostgreSQL": "synchronous_standby_names is empty",
			"MariaDB":    "rpl_semi_sync_master_enabled is OFF",
			"MySQL":      "rpl_semi_sync_source_enabled is OFF",
		},
		play: func(s *stage) {
			s.disconnectReplica()
			s.prepare()
			s.commit()
			s.failOver()
			s.resume()
		},
		want: always(damaged),
	},
	{
		name: "switchover", replica: synchronous,
		play: func(s *stage) {
			s.prepare()
			s.commit()
			s.demotePrimary()
			s.release() // Open would refuse the former primary, so the restarts come later
			s.awaitProblem("connect to the primary")
			s.promoteReplica()
			s.resume()
		},
		want: always(committed),
	},
	{
		name: "failover", replica: synchronous,
		play: func(s *stage) {
			s.prepare()
			s.commit()
			s.failOver()
			s.resume()
		},
		want: always(committed),
	},
	{
		name: "crash",
		play: func(s *stage) {
			s.prepare()
			s.commit()
			s.crash(s.primary)
			s.resume()
		},
		want: always(committed),
	},
	// The replica is there so that each commit must be confirmed.
	{name: "lost connections", replica: synchronous, play: loseConnections, want: always(committed)},
	{
		name: "a full pool",
		play: func(s *stage) {
			s.prepare()
			s.commit()
			s.fillPools()
			s.killSessions()
			s.resume()
		},
		want: always(committed),
	},
	{name: "least privileges", setUp: (*stage).revokeDefaults, play: loseConnections, want: always(committed)},
	{
		name: "an administrator rolls back",
		play: func(s *stage) {
			s.prepare()
			s.commit()
			s.killSessions()
			s.rollBackPrepared()
			s.resume()
		},
		want: func(_ *product, v variant) result {
			if v.isSent {
				return committed
			}
			return damaged
		},
	},
}

// TestStories plays each story with each database, in all variants at once. The
// other database of each transfer is a PostgreSQL server without faults.
func TestStories(t *testing.T) {
	if !*runStories {
		t.Skip("run go test -stories, or .ci/servers stories")
	}
	products := newProducts(t)
	other := own(t)(products[0].template.Copy("max_connections=600", "max_prepared_transactions=300"))
	results := &table{cells: map[[2]string]string{}}
	t.Cleanup(func() { t.Log("\n" + results.format(products)) })
	var ids atomic.Int64
	stages := make(chan struct{}, 5) // the other database has connections for that many
	for _, story := range stories {
		for _, p := range products {
			t.Run(story.name+"/"+p.name, func(t *testing.T) {
				if story.skip != nil && story.skip(p) != "" {
					results.set(story.name, p.name, "does not apply")
					t.Skip(story.skip(p))
				}
				t.Parallel()
				stages <- struct{}{}
				t.Cleanup(func() { <-stages })
				s := newStage(t, p, story.replica, other)
				if story.setUp != nil {
					story.setUp(s)
				}
				s.startApplications(&ids, story.risk[p.name])
				story.play(s)
				got := s.results()
				for v, r := range got {
					assert.Equal(t, story.want(p, v), r, "%+v", v)
				}
				results.set(story.name, p.name, summarize(got))
			})
		}
	}
}

// summarize returns the results with the default options, and those with a MarkerTable.
func summarize(got map[variant]result) string {
	byMarkers := map[bool][]string{}
	for v, r := range got {
		byMarkers[v.hasMarkers] = append(byMarkers[v.hasMarkers], string(r))
	}
	list := func(results []string) string {
		slices.Sort(results)
		return strings.Join(slices.Compact(results), ", ")
	}
	return list(byMarkers[false]) + " / " + list(byMarkers[true])
}

type table struct {
	mu    sync.Mutex
	cells map[[2]string]string
}

func (t *table) set(story, product, text string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.cells[[2]string{story, product}] = text
}

func (t *table) format(products []*product) string {
	var out strings.Builder
	out.WriteString("| default / MarkerTable |")
	for _, p := range products {
		fmt.Fprintf(&out, " %s |", p.name)
	}
	for _, s := range stories {
		fmt.Fprintf(&out, "\n| %s |", s.name)
		for _, p := range products {
			fmt.Fprintf(&out, " %s |", t.cells[[2]string{s.name, p.name}])
		}
	}
	return out.String()
}
