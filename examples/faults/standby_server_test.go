package faults

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"
)

// TestMain makes the test binary a server: "pair ROLE READS PORT PEER-PORT".
func TestMain(m *testing.M) {
	if len(os.Args) == 6 && os.Args[1] == "pair" {
		p := &pair{primary: os.Args[2] == "primary", localReads: os.Args[3] == "local", peer: os.Args[5], values: map[string]versioned{}}
		go p.watch()
		log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Args[4], p))
	}
	os.Exit(m.Run())
}

// takeover is how long the standby waits for a silent primary.
const takeover = 8 * time.Second

// pair is one of two servers, a primary and its synchronous standby. The standby
// takes over once, and then serves alone. The other server forwards requests.
type pair struct {
	// localReads is the bug: a primary answers reads without asking whether the
	// standby has taken over.
	localReads bool
	peer       string

	// serial lets the primary execute one write at a time.
	serial sync.Mutex

	mu             sync.Mutex
	primary, alone bool
	// heard is when the standby last received a message from the primary.
	heard   time.Time
	version int
	values  map[string]versioned
}

type versioned struct {
	version int
	value   string
}

// deposed is the response to the messages of a primary after a takeover.
const deposed = "deposed"

// ServeHTTP executes "read KEY" and "write KEY VALUE" of clients, and "heartbeat"
// and "copy KEY VALUE VERSION" of the primary.
func (p *pair) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	request, err := io.ReadAll(r.Body)
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	var verb, key string
	var v versioned
	_, _ = fmt.Sscan(string(request), &verb, &key, &v.value, &v.version) // most have fewer fields

	p.mu.Lock()
	primary := p.primary
	p.mu.Unlock()
	var response string
	switch {
	case verb == "heartbeat" || verb == "copy":
		response = p.follow(key, v)
	case !primary:
		response, err = send(r.Context(), p.peer, string(request))
	case verb == "write":
		err = p.write(r.Context(), key, v.value)
	default:
		response, err = p.read(r.Context(), key)
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprint(w, response)
}

func (p *pair) read(ctx context.Context, key string) (string, error) {
	p.mu.Lock()
	value := p.values[key].value
	p.mu.Unlock()
	if p.localReads {
		return value, nil
	}
	return value, p.tellStandby(ctx, "heartbeat")
}

func (p *pair) write(ctx context.Context, key, value string) error {
	p.serial.Lock()
	defer p.serial.Unlock()
	p.mu.Lock()
	p.version++
	v := versioned{p.version, value}
	p.mu.Unlock()
	if err := p.tellStandby(ctx, fmt.Sprint("copy ", key, " ", value, " ", v.version)); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.values[key] = v
	return nil
}

// tellStandby succeeds only if this server is still the primary.
func (p *pair) tellStandby(ctx context.Context, message string) error {
	p.mu.Lock()
	alone := p.alone
	p.mu.Unlock()
	if alone {
		return nil
	}
	response, err := send(ctx, p.peer, message)
	if response != deposed {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.primary = false
	return errors.New("the standby has taken over")
}

func (p *pair) follow(key string, v versioned) string {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.alone {
		return deposed
	}
	p.heard = time.Now()
	if v.version > p.values[key].version { // a partition can reorder the copies
		p.values[key] = v
	}
	return ""
}

// watch sends the primary's heartbeats, and lets the standby take over.
func (p *pair) watch() {
	for range time.Tick(100 * time.Millisecond) {
		p.mu.Lock()
		if !p.heard.IsZero() && time.Since(p.heard) > takeover {
			p.primary, p.alone = true, true
		}
		primary := p.primary
		p.mu.Unlock()
		if primary {
			_ = p.tellStandby(context.Background(), "heartbeat") // the next one follows
		}
	}
}

func send(ctx context.Context, port, request string) (string, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, local+port, strings.NewReader(request))
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer response.Body.Close() //nolint:errcheck // it is only read
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = errors.New(strings.TrimSpace(string(body)))
	}
	return string(body), err
}
