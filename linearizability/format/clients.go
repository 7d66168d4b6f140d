package format

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/check/maintenance"
	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// clients assigns process numbers to named clients. A name that ends in a
// number, such as c3, gets that number if it is free.
type clients struct {
	process map[string]int64 // the current process p of each name, or ^p if it ended
	name    map[int64]string // of each assigned process
	first   map[int64]int64  // see [history.History.SameClient]
	terms   terms
	next    int64 // greater than every process so far
	numbers int64 // greater than every number that the input used
}

// resolve sets the process of an event. A name that only occurs in :info events
// is not a client: this is how Jepsen logs a nemesis. But before any invocation,
// such an event may be a whole write of unknown outcome.
func (c *clients) resolve(e *history.Event, invoked bool) {
	if e.HasProcess {
		e.Process = c.numbered(e.Process)
		return
	}
	writes := !invoked && (slices.Contains(writers, e.F) || opfield.IsTransaction(e.Value))
	if _, known := c.process[e.Client]; e.Client == "" || e.Type == history.EventInfo && !known && !writes {
		return
	}
	if _, known := c.process[e.Client]; invoked && !known && e.Type != history.EventInvoke && maintenance.Is(e.F, !e.Value.IsNil()) {
		return // the report of a monitor, which has invoked nothing
	}
	e.Process, e.HasProcess, e.External = c.named(e.Client), true, false
	if e.Type == history.EventInfo { // the operation may still be running, so the process ends
		c.process[e.Client] = ^e.Process
	}
}

// numbered returns the process of a client that has a number in the input.
func (c *clients) numbered(n int64) int64 {
	if _, taken := c.name[n]; taken {
		return c.named(strconv.FormatInt(n, 10))
	}
	c.numbers, c.next = max(c.numbers, n+1), max(c.next, n+1)
	return n
}

// named returns the process of a client that has a name in the input.
func (c *clients) named(name string) int64 {
	if p, known := c.process[name]; known {
		if p < 0 {
			p = c.another(^p)
			c.process[name] = p
		}
		return p
	}
	p, err := strconv.ParseInt(name[len(strings.TrimRight(name, "0123456789")):], 10, 32)
	if _, taken := c.name[p]; err != nil || taken || p < c.numbers {
		p = c.next
	}
	c.assign(p, name)
	c.process[name] = p
	return p
}

// another returns an additional process for the client of process p.
func (c *clients) another(p int64) int64 {
	name, named := c.name[p]
	if !named {
		name = strconv.FormatInt(p, 10)
	}
	if first, additional := c.first[p]; additional {
		p = first
	} else if c.first == nil {
		c.first = map[int64]int64{}
	}
	added := c.next
	c.assign(added, name)
	c.first[added] = p
	return added
}

func (c *clients) assign(p int64, name string) {
	if c.name == nil {
		c.process, c.name = map[string]int64{}, map[int64]string{}
	}
	c.name[p], c.next = name, max(c.next, p+1)
}

// legend returns a note with the clients of the first assigned processes.
func (c *clients) legend() string {
	const maxNames = 12
	if len(c.name) == 0 {
		return ""
	}
	var parts []string
	for i, p := range slices.Sorted(maps.Keys(c.name)) {
		if i == maxNames {
			parts = append(parts, fmt.Sprintf("and %d more", len(c.name)-i))
			break
		}
		parts = append(parts, fmt.Sprintf("%d is %s", p, opfield.Short(history.String(c.name[p]))))
	}
	return "processes and their clients: " + strings.Join(parts, ", ")
}
