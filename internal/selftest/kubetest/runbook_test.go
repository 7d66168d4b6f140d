//go:build extended

package kubetest

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestTheManualsRunbooks runs the commands of docs/operate/kubernetes.md.
func TestTheManualsRunbooks(t *testing.T) {
	optIn(t)
	r := newRunbook(t)
	r.start(0, 1, 2)
	r.assignments = "certs=" + r.secrets + "\n"
	r.follow("**Create the cluster**", "Do not make this a Job")
	r.awaitCluster()
	r.increment()

	r.follow("**Repair**", "**Recover**")
	r.awaitCluster()
	r.requireValue(1)

	snapshot := r.saveSnapshot()
	before := r.increment()
	r.requireValue(2) // so the survivor has it
	for _, p := range r.kill(0, 1) {
		r.wipe(p)
	}
	r.start(0, 1)
	r.follow("**Recover**", "**Restore**")
	r.awaitCluster()
	r.requireValue(2)
	after := r.increment()
	require.Greater(t, after, before+1_000_000, "the lost pods may have issued further revisions")
	require.LessOrEqual(t, len(fmt.Sprint(after)), 14)

	require.NoError(t, os.WriteFile(filepath.Join(r.workDir, "etcd.db"), snapshot, 0o600))
	r.follow("**Restore**", "For the counter")
	r.awaitCluster()
	r.requireValue(1)
	r.increment()
	r.requireValue(2)
}

// runbook is an operator of tenet-kv, and the controller of its pods.
type runbook struct {
	*statefulSet
	manual, workDir string
	began           time.Time
	// assignments are the lines of the manual that have set a variable.
	assignments string
	// doomed has the running pods whose claims are being deleted.
	doomed map[int]bool
	// forwarded is the address to which localhost:2380 leads.
	forwarded string
}

func newRunbook(t *testing.T) *runbook {
	r := &runbook{statefulSet: newStatefulSet(t, "tenet-kv"), workDir: t.TempDir(), doomed: map[int]bool{}}
	r.manual = string(must(os.ReadFile(filepath.Join(root, "docs", "operate", "kubernetes.md"))))
	require.NoError(t, os.Symlink(filepath.Join(root, "deploy"), filepath.Join(r.workDir, "deploy")))

	dockerfile := string(must(os.ReadFile(filepath.Join(root, "deploy", "tenet-kv", "Dockerfile"))))
	require.Contains(t, dockerfile, "-o /tenet ./cmd/tenet\n")
	busy.Lock()
	defer busy.Unlock()
	run(t, "go", "build", "-C", root, "-buildvcs=false", "-ldflags=-s -w", "-o", filepath.Dir(r.program), "./cmd/tenet")
	r.began = time.Now()
	return r
}

var codeBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")

// follow runs the commands between two phrases of the manual.
func (r *runbook) follow(from, to string) {
	_, rest, _ := strings.Cut(r.manual, from)
	section, _, found := strings.Cut(rest, to)
	require.True(r.t, found, "the manual has no section from %q to %q", from, to)
	blocks := codeBlock.FindAllStringSubmatch(section, -1)
	require.NotEmpty(r.t, blocks)
	for _, block := range blocks {
		for line := range strings.Lines(block[1]) {
			r.t.Logf("%5.1f s  %s", time.Since(r.began).Seconds(), strings.TrimSpace(line))
			switch words := strings.Fields(line); {
			case words[0] == "kubectl":
				r.kubectl(words[1:])
			case strings.Contains(words[0], "="):
				r.assignments += line
			default:
				r.shell(line)
			}
		}
	}
}

func (r *runbook) shell(line string) {
	var pods []string
	for _, p := range r.running() {
		pods = append(pods, p.name)
	}
	line = strings.ReplaceAll(line, "localhost:2380", r.forwarded)
	command := exec.Command("bash", "-euc", r.assignments+line)
	command.Dir = r.workDir
	command.Env = []string{
		"PATH=" + must(filepath.Abs("testdata")) + ":" + filepath.Dir(r.program) + ":" + os.Getenv("PATH"),
		"KUBETEST_PODS=" + strings.Join(pods, " "),
		"KUBETEST_DISKS=" + r.disks,
		"KUBETEST_IMAGE=" + filepath.Dir(r.program),
		"KUBETEST_NO_POD=true",
	}
	out, err := command.CombinedOutput()
	require.NoError(r.t, err, "%s", out)
}

func (r *runbook) kubectl(args []string) {
	switch command := strings.Join(args, " "); {
	case strings.HasPrefix(command, "scale statefulset/tenet-kv --replicas="):
		r.scale(must(strconv.Atoi(strings.TrimPrefix(args[2], "--replicas="))))
	case strings.HasPrefix(command, "wait --for=delete pod -l app=tenet-kv "):
		require.Empty(r.t, r.pods)
	case command == "wait --for=jsonpath={.status.phase}=Running pod/tenet-kv-0":
		require.NotNil(r.t, r.pods[0])
	case command == "port-forward pod/tenet-kv-0 2380 &":
		r.forwarded = r.address(r.pods[0], "peer")
	case command == "rollout status statefulset/tenet-kv":
		r.awaitCluster()
	case strings.HasPrefix(command, "delete pvc "):
		r.deleteClaims(args[2:])
	case strings.HasPrefix(command, "delete pod "):
		i := ordinalOf(args[2])
		r.stop(i)
		r.start(i)
	default:
		r.t.Fatalf("the test does not know the command kubectl %s", command)
	}
}

func ordinalOf(name string) int { return must(strconv.Atoi(name[strings.LastIndex(name, "-")+1:])) }

func (r *runbook) scale(replicas int) {
	for _, i := range slices.Sorted(maps.Keys(r.pods)) {
		if i >= replicas {
			r.stop(i)
		}
	}
	for i := range replicas {
		if r.pods[i] == nil {
			r.start(i)
		}
	}
}

// stop deletes a pod, and its volume if that was waiting for the pod to go.
func (r *runbook) stop(ordinal int) {
	p := r.pods[ordinal]
	grace := time.Duration(r.Spec.Template.Spec.TerminationGracePeriodSeconds) * time.Second
	_ = p.terminate(grace) // a pod that has no quorum, or no cluster yet, may report that
	r.kill(ordinal)
	if r.doomed[ordinal] {
		delete(r.doomed, ordinal)
		r.wipe(p)
	}
}

// deleteClaims keeps the volume of a running pod until the pod is deleted.
func (r *runbook) deleteClaims(args []string) {
	for _, arg := range args {
		name, isClaim := strings.CutPrefix(arg, "data-")
		switch {
		case !isClaim:
			require.Equal(r.t, "--wait=false", arg)
		case r.pods[ordinalOf(name)] != nil:
			require.Contains(r.t, args, "--wait=false", "kubectl would wait for ever")
			r.doomed[ordinalOf(name)] = true
		default:
			r.wipe(&pod{name: name})
		}
	}
}

// awaitCluster waits until the three pods are ready, and are the only voters.
func (r *runbook) awaitCluster() {
	require.Len(r.t, r.pods, 3)
	for _, p := range r.pods {
		r.awaitReady(p)
	}
	for _, p := range r.pods {
		await(r.t, "the members of "+p.name, func() error { return tenetKV{}.checkMembers(r.statefulSet, r.address(p, r.servicePort)) })
	}
}

func (r *runbook) url(route string) string {
	return "https://" + r.address(r.pods[0], r.servicePort) + route
}

// increment returns the revision of its write.
func (r *runbook) increment() int64 {
	var response struct {
		Header struct {
			Revision int64 `json:"revision,string"`
		}
	}
	require.NoError(r.t, r.client.call(http.MethodPost, r.url("/v3/kv/put"), `{"key": "YQ=="}`, &response))
	return response.Header.Revision
}

func (r *runbook) requireValue(want int64) {
	for _, p := range r.pods {
		var got int64
		await(r.t, "a read at "+p.name, func() (err error) {
			got, err = tenetKV{}.read(r.client, r.address(p, r.servicePort))
			return err
		})
		require.Equal(r.t, want, got, p.name)
	}
}

// saveSnapshot returns the file that "etcdctl snapshot save" would write.
func (r *runbook) saveSnapshot() (file []byte) {
	response, err := r.client.http.Post(r.url("/v3/maintenance/snapshot"), "application/json", strings.NewReader("{}"))
	require.NoError(r.t, err)
	text := must(io.ReadAll(response.Body))
	require.NoError(r.t, response.Body.Close())
	for line := range strings.Lines(string(text)) {
		var part struct{ Result struct{ Blob []byte } }
		require.NoError(r.t, json.Unmarshal([]byte(line), &part))
		require.NotEmpty(r.t, part.Result.Blob, "%.200s", line)
		file = append(file, part.Result.Blob...)
	}
	return file
}
