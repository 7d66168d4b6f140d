//go:build linux

package transfer

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/internal/sqlserver"
)

var (
	soak = flag.Duration("soak", 0, "with -databases, run TestSoak for this long, such as 1h")
	seed = flag.Uint64("seed", 0, "the seed of the faults of TestSoak; 0 picks one")
)

const (
	// pace makes 50 transfers per second.
	pace = callers * time.Second / 50
	// The longest faults outlast the deadline of a transaction, which is 10 s.
	minOutage, maxOutage = time.Second, 13 * time.Second
	// calm is the time between two faults.
	calm = 12 * time.Second
	// usageFormat is the line with the application's RSS in MiB, descriptors and goroutines.
	usageFormat = "usage %g %g %g"
)

// TestSoak runs an application under faults for a long time. It audits the bank,
// and checks that the application's resources do not grow.
func TestSoak(t *testing.T) {
	if *soak == 0 {
		t.Skip("pass -databases -soak 1h")
	}
	seed := cmp.Or(*seed, 1+rand.Uint64N(1e9))
	t.Log("seed", seed)
	random := rand.New(rand.NewPCG(seed, 0))
	s := newSoakRun(t)

	faults := []soakFault{
		{"kill PostgreSQL", s.killServers(postgres)},
		{"kill MariaDB", s.killServers(mariadb)},
		{"kill both databases", s.killServers(postgres, mariadb)},
		{"partition PostgreSQL", s.toPostgres.hold},
		{"partition MariaDB", s.toMariaDB.hold},
		{"pause the application", s.pauseApplication},
	}
	// A process that is restarted cannot show a leak, so only the first fifth of
	// the run kills the application, with every other fault.
	early := int(*soak / 5 / (calm + (minOutage+maxOutage)/2))
	count, effective := 0, 0
	s.work()
	for ; time.Since(s.began) < *soak; count++ {
		f := faults[random.IntN(len(faults))]
		if count < early && count%2 == 0 {
			f = soakFault{"kill the application", s.killApplication}
		}
		outage := minOutage + time.Duration(random.Int64N(int64(maxOutage-minOutage)))
		at, aborted, stranded := time.Since(s.began), s.aborted, s.stranded
		f.inject(outage)
		s.work()
		t.Logf("%s, at %.0f s for %.1f s: %d aborted, %d branches left prepared", f.name, at.Seconds(), outage.Seconds(), s.aborted-aborted, s.stranded-stranded)
		if s.aborted > aborted || s.stranded > stranded {
			effective++
		}
	}
	length := time.Since(s.began)
	s.note(s.app.kill()...)

	t.Logf("%v: %d transfers acknowledged, %d aborted; %d of %d faults had an effect", length.Round(time.Second), s.acknowledged, s.aborted, effective, count)
	table, err := s.usage.Check(length)
	t.Log("\n" + table)
	if err != nil {
		t.Error(err) // the other verdicts of so long a run are still of use
	}
	// A short partition only delays transfers, and none commits during any fault.
	assert.GreaterOrEqual(t, 3*effective, count, "a third of the faults must have an effect")
	assert.GreaterOrEqual(t, 3*s.acknowledged, int(length/pace)*callers, "a third of the offered load must succeed")
	s.recoverAndAudit(s.node, s.want)
	t.Log("equal sums and journals, nothing prepared or in doubt")
}

type soakFault struct {
	name string
	// inject returns when the fault has healed.
	inject func(outage time.Duration)
}

// soakRun is the state of TestSoak.
type soakRun struct {
	*bank
	toPostgres, toMariaDB *balancer
	node                  node
	app                   application
	starts                int
	began                 time.Time
	usage                 proctree.Usage
	want                  outcomes
	acknowledged, aborted int
	// stranded counts the prepared branches of a killed or paused application.
	stranded int
}

func newSoakRun(t *testing.T) *soakRun {
	needServers(t)
	s := &soakRun{toPostgres: newBalancer(t, postgres), toMariaDB: newBalancer(t, mariadb), node: node{Dir: t.TempDir()}, want: outcomes{}}
	s.bank = newBankAt(t, s.toPostgres.source, s.toMariaDB.source)
	s.usage.Resources = []string{"RSS MiB", "descriptors", "goroutines", "disk MiB"}
	s.began = time.Now()
	s.startApplication()
	return s
}

func (s *soakRun) startApplication() {
	s.app = s.start(job{Busy: &s.node, First: s.starts * 1_000_000, Pace: pace})
	s.starts++
}

// work reads the application's output during the calm. It returns right after a
// commit, so that the next fault meets the other callers' transfers in flight.
func (s *soakRun) work() {
	s.app.watchdog.Reset(timeout)
	for end := time.Now().Add(calm); ; {
		require.True(s, s.app.lines.Scan(), "the application makes progress")
		before := s.acknowledged
		s.note(s.app.lines.Text())
		if s.acknowledged > before && time.Now().After(end) {
			return
		}
	}
}

func (s *soakRun) note(lines ...string) {
	for _, line := range lines {
		var rss, descriptors, goroutines float64
		if _, err := fmt.Sscanf(line, usageFormat, &rss, &descriptors, &goroutines); err == nil {
			s.usage.Add(time.Since(s.began), rss, descriptors, goroutines, proctree.DiskMiB(s.node.Dir))
			continue
		}
		if s.noteLine(s.want, line) {
			s.acknowledged++
		} else {
			s.aborted++
		}
	}
}

func (s *soakRun) killApplication(outage time.Duration) {
	s.note(s.app.kill()...)
	time.Sleep(outage)
	s.stranded += s.prepared()
	s.startApplication()
}

func (s *soakRun) pauseApplication(outage time.Duration) {
	require.NoError(s, s.app.Process.Signal(syscall.SIGSTOP))
	time.Sleep(outage)
	s.stranded += s.prepared()
	require.NoError(s, s.app.Process.Signal(syscall.SIGCONT))
}

func (s *soakRun) killServers(servers ...*sqlserver.Server) func(time.Duration) {
	return func(outage time.Duration) {
		for _, server := range servers {
			server.Kill()
		}
		time.Sleep(outage)
		for _, server := range servers {
			require.NoError(s, server.Start())
		}
	}
}

// hold delays all requests until the end of the outage. They then reach the server,
// even if their client has given up.
func (b *balancer) hold(outage time.Duration) {
	end := time.Now().Add(outage)
	b.admit(func(string) bool {
		time.Sleep(time.Until(end))
		return true
	})
	time.Sleep(outage)
}

// reportUsage runs in the application, and prints its resources every second.
func reportUsage() {
	for range time.Tick(time.Second) {
		status, err := os.ReadFile("/proc/self/status")
		check(err)
		_, rest, _ := strings.Cut(string(status), "VmRSS:")
		var kib float64
		_, err = fmt.Sscan(rest, &kib)
		check(err)
		descriptors, err := os.ReadDir("/proc/self/fd")
		check(err)
		fmt.Printf(usageFormat+"\n", kib/1024, float64(len(descriptors)), float64(runtime.NumGoroutine()))
	}
}
