//go:build extended

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
)

// TestMain is the program itself in the processes that the test starts.
func TestMain(m *testing.M) {
	if os.Getenv("SHOP") != "" {
		main()
		return
	}
	os.Exit(m.Run())
}

// TestAPartition runs three shops as processes, and cuts the third one off for a
// while. With -v it tells each request and its answer.
func TestAPartition(t *testing.T) {
	s := start(t)
	ann, bob := &kv.Session{}, &kv.Session{}
	s.await(nil, 1, "PUT /stock/hat/1", "200 1")
	s.want(nil, 1, "PUT /carts/ann/hat", "200 [hat]")
	s.await(nil, 3, "GET /carts/ann", "200 [hat]")

	t.Log("node 3 is cut off")
	s.link.cut()
	s.want(nil, 1, "PUT /carts/ann/scarf", "200 [hat scarf]")
	s.want(nil, 3, "PUT /carts/ann/gloves", "200 [gloves hat]")
	s.want(ann, 1, "PUT /comments/1/is it warm", "200 is it warm")
	s.await(bob, 2, "GET /comments/1", "200 is it warm")
	s.want(bob, 2, "PUT /comments/2/it is", "200 it is")
	s.want(nil, 3, "PUT /comments/3/nice hat", "200 nice hat")
	s.want(nil, 3, "GET /comments/1", "404")
	var waiting sync.WaitGroup
	waiting.Go(func() { s.want(ann, 3, "GET /comments/1", "503") }) // it would not have her own comment
	waiting.Go(func() { s.want(nil, 3, "PUT /orders/8/hat", "503") })
	s.await(nil, 1, "PUT /orders/7/hat", "200 sold", "409 sold out") // if a try of unknown outcome has sold it
	waiting.Wait()

	t.Log("node 3 is back")
	s.link.heal()
	s.await(nil, 3, "PUT /orders/8/hat", "409 sold out")
	s.await(nil, 3, "GET /stock/hat", "200 0")
	s.await(nil, 3, "GET /comments/2", "200 it is")
	s.want(nil, 3, "GET /comments/1", "200 is it warm") // no answer without its question
	s.await(nil, 1, "GET /comments/3", "200 nice hat")
	for node := 1; node <= 3; node++ {
		s.await(nil, node, "GET /carts/ann", "200 [gloves hat scarf]")
	}
}

// shops are three processes.
type shops struct {
	t   *testing.T
	web []string
	// link has all connections from and to node 3.
	link *link
}

func start(t *testing.T) *shops {
	addresses, err := loopback.Addresses(6)
	require.NoError(t, err)
	s, dir := &shops{t, addresses[3:], &link{t: t}}, t.TempDir()
	for i := range 3 {
		var peers []string
		for j, address := range addresses[:3] {
			if (i == 2) != (j == 2) {
				address = s.link.to(address)
			}
			peers = append(peers, fmt.Sprintf("%d=%s", j+1, address))
		}
		c := exec.Command(os.Args[0], "-id", fmt.Sprint(i+1), "-dir", filepath.Join(dir, fmt.Sprint(i+1)), "-peers", strings.Join(peers, ","), "-http", s.web[i])
		c.Env, c.Stderr = append(os.Environ(), "SHOP=1"), os.Stderr
		require.NoError(t, c.Start())
		t.Cleanup(func() {
			_ = c.Process.Kill()
			_ = c.Wait()
		})
	}
	return s
}

// ask returns the status and the body of the answer, or why there is none.
func (s *shops) ask(session *kv.Session, node int, request string) string {
	ctx, cancel := context.WithTimeout(kv.WithSession(s.t.Context(), session), time.Minute)
	defer cancel()
	method, path, _ := strings.Cut(request, " ")
	r, err := http.NewRequestWithContext(ctx, method, "http://"+s.web[node-1]+path, nil)
	if err != nil {
		return err.Error()
	}
	response, err := (&http.Client{Transport: cluster.Transport{}}).Do(r)
	if err != nil {
		return err.Error()
	}
	body, err := io.ReadAll(response.Body)
	if err := errors.Join(err, response.Body.Close()); err != nil {
		return err.Error()
	}
	return fmt.Sprintf("%d %s", response.StatusCode, strings.TrimSpace(string(body)))
}

// want asks once.
func (s *shops) want(session *kv.Session, node int, request, want string) {
	s.t.Helper()
	got := s.ask(session, node, request)
	s.t.Logf("node %d: %-28s %s", node, request, got)
	if !strings.HasPrefix(got, want) {
		s.t.Errorf("expected %s", want)
	}
}

// await asks until it gets one of the answers: a node may not listen yet, or may not
// have heard of a write.
func (s *shops) await(session *kv.Session, node int, request string, want ...string) {
	s.t.Helper()
	deadline := time.Now().Add(time.Minute)
	got := s.ask(session, node, request)
	for ; !slices.Contains(want, got) && time.Now().Before(deadline); got = s.ask(session, node, request) {
		time.Sleep(10 * time.Millisecond)
	}
	s.t.Logf("node %d: %-28s %s", node, request, got)
	require.Contains(s.t, want, got)
}
