//go:build linux

package transfer

import (
	"bufio"
	"context"
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/twopc/coordinator"
	"github.com/tenet-go/tenet/twopc/sqltx"
)

// A hook intercepts the statements that return no rows, except for housekeeping.
type hook func(query string, execute func(query string) error) error

func openPools(sources [2]source, options sqltx.Options, h hook) map[string]*sql.DB {
	pools := map[string]*sql.DB{}
	for i, name := range []string{"a", "b"} {
		c := sources[i].connector()
		if h != nil {
			c = hookedConnector{c, h}
		}
		pools[name] = sqltx.OpenDB(c, options)
		pools[name].SetMaxIdleConns(100)
	}
	return pools
}

type hookedConnector struct {
	driver.Connector
	hook hook
}

func (c hookedConnector) Connect(ctx context.Context) (driver.Conn, error) {
	conn, err := c.Connector.Connect(ctx)
	if err != nil {
		return nil, err
	}
	return &hookedConn{conn.(fullConn), c.hook}, nil
}

// housekeeping matches the statements with which sqltx names a session of MySQL,
// and creates, tries, reads and deletes markers. They belong to no transfer.
var housekeeping = regexp.MustCompile("^(SET @|SET sql_|SET TRANSACTION|START TRANSACTION|CREATE TABLE IF|DELETE `)|NO CHAIN|VALUES \\('\\+")

type fullConn interface {
	driver.Conn
	driver.ExecerContext
	driver.QueryerContext
	driver.ConnPrepareContext
	driver.Pinger
}

type hookedConn struct {
	fullConn
	hook hook
}

func (c *hookedConn) ExecContext(ctx context.Context, query string, args []driver.NamedValue) (r driver.Result, err error) {
	if housekeeping.MatchString(query) {
		return c.fullConn.ExecContext(ctx, query, args)
	}
	err = c.hook(query, func(query string) (err error) {
		r, err = c.fullConn.ExecContext(ctx, query, args)
		return err
	})
	return r, err
}

// A transfer has a step before and after each of its statements. The last two
// statements commit.
var steps, bothPrepared, decided, halfCommitted int

// countSteps needs the flags.
func countSteps() {
	statements := 10
	if *useMySQL {
		statements += 2 // the marker, XA END and XA PREPARE are separate
	}
	steps = 2 * statements
	bothPrepared = steps - 5
	decided = steps - 4
	halfCommitted = steps - 2
}

var errLost = errors.New("the connection was lost")

// pauseAt calls pause at a step of the first transfer. If the step follows a
// statement, the response is lost.
func pauseAt(step int, pause func()) hook {
	var statements atomic.Int64
	return func(query string, execute func(string) error) error {
		if statements.Add(1)-1 != int64(step/2) {
			return execute(query)
		}
		if step%2 == 0 {
			pause()
			return execute(query)
		}
		check(execute(query))
		pause()
		return errLost
	}
}

const jobVariable = "TENET_TRANSFER_JOB"

// callers is the number of concurrent transfers of a busy coordinator.
const callers = 16

// A job is the work of an application process.
type job struct {
	Sources [2]source
	Options sqltx.Options
	// Paused has a coordinator for each step. Its only transfer has the step as
	// its ID, and stops there.
	Paused map[int]node
	// Busy is a coordinator whose transfers have the IDs that follow First.
	Busy  *node
	First int
	// Pace, if set, makes the callers start their transfers together, at this
	// interval. The process then also reports its resources.
	Pace time.Duration
}

// A node is the part of a coordinator.Config that passes between processes.
type node struct {
	Dir, Name string
	ID        machine.NodeID
	Peers     map[machine.NodeID]string
}

func (n node) config() coordinator.Config {
	c := coordinator.Config{Dir: n.Dir, Name: n.Name, Timeout: timeout}
	if n.Peers != nil {
		c.Replicated = &replicated.Config{ID: n.ID, Peers: n.Peers, SegmentBytes: 1 << 20}
	}
	return c
}

// runApplication prints a line for each transfer that pauses or has a known
// outcome. It runs until it is killed, or its input ends.
func runApplication(text string) {
	var j job
	check(json.Unmarshal([]byte(text), &j))
	for step, n := range j.Paused {
		m, err := sqltx.Open(context.Background(), n.config(), openPools(j.Sources, j.Options, pauseAt(step, func() {
			fmt.Println(step)
			select {}
		})))
		check(err)
		go func() { panic(fmt.Sprint("no pause at step ", step, ": ", move(m, step))) }()
	}
	if j.Busy != nil {
		config := j.Busy.config()
		config.Timeout = 0 // the default
		m, err := sqltx.Open(context.Background(), config, openPools(j.Sources, j.Options, nil))
		check(err)
		var count atomic.Int64
		start := time.Now()
		if j.Pace > 0 {
			go reportUsage()
		}
		for range callers {
			go func() {
				for {
					if j.Pace > 0 {
						time.Sleep(j.Pace - time.Since(start)%j.Pace)
					}
					report(m, j.First+int(count.Add(1)))
				}
			}()
		}
	}
	_, _ = io.Copy(io.Discard, os.Stdin)
}

func report(m *sqltx.Manager, id int) {
	err := move(m, id)
	if !errors.Is(err, coordinator.ErrUnknown) {
		fmt.Println(id, err == nil)
	}
	if err != nil {
		time.Sleep(50 * time.Millisecond) // back off
	}
}

type application struct {
	*exec.Cmd
	lines    *bufio.Scanner
	watchdog *time.Timer // kills the process
}

func (b *bank) start(j job) application {
	j.Sources = b.sources
	j.Options = b.options
	text, err := json.Marshal(j)
	require.NoError(b, err)
	ctx, cancel := context.WithCancel(b.Context())
	c := exec.CommandContext(ctx, os.Args[0])
	c.Env, c.Stderr = append(os.Environ(), jobVariable+"="+string(text)), os.Stderr
	c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	_, err = c.StdinPipe()
	require.NoError(b, err)
	out, err := c.StdoutPipe()
	require.NoError(b, err)
	require.NoError(b, c.Start())
	a := application{c, bufio.NewScanner(out), time.AfterFunc(timeout, cancel)}
	b.Cleanup(func() {
		a.kill()
		a.watchdog.Stop()
	})
	for range j.Paused {
		require.True(b, a.lines.Scan(), "every transfer reaches its step")
	}
	return a
}

// kill sends SIGKILL, and returns the unread lines.
func (a application) kill() (lines []string) {
	_ = a.Process.Kill() // it may be dead
	for a.lines.Scan() {
		lines = append(lines, a.lines.Text())
	}
	_ = a.Wait() // it reports the signal
	return lines
}
