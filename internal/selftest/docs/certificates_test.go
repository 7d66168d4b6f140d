//go:build extended

package docs

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var shellBlock = regexp.MustCompile("(?s)```sh\n(.*?)```")

// sectionScript returns the shell blocks of one section of a page.
func sectionScript(t *testing.T, page, heading string) (script string) {
	text, err := os.ReadFile(filepath.Join(root, "docs", page))
	require.NoError(t, err)
	_, section, found := strings.Cut(string(text), "\n## "+heading+"\n")
	require.True(t, found, heading)
	section, _, _ = strings.Cut(section, "\n## ")
	for _, block := range shellBlock.FindAllStringSubmatch(section, -1) {
		script += block[1]
	}
	require.NotEmpty(t, script, heading)
	return script
}

// runAlone runs a script in a network and with processes of its own, and returns its output.
// The addresses of three hosts are there, and all that the script starts ends with it.
func runAlone(t *testing.T, script string) string {
	const hosts = `PATH=$PATH:/usr/sbin:/sbin; ip link set lo up; for i in 1 2 3; do ip address add 10.0.0.$i/32 dev lo; done` + "\n"
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	isolated := func(script string) ([]byte, error) {
		command := exec.CommandContext(ctx, "unshare", "--map-root-user", "--net", "--pid", "--kill-child", "bash", "-ec", hosts+script)
		command.Dir = t.TempDir()
		return command.CombinedOutput()
	}
	if out, err := isolated("curl --version"); err != nil {
		t.Skipf("this needs Linux with user namespaces, ip and curl: %v: %s", err, out)
	}
	out, err := isolated(script)
	require.NoError(t, err, "%s", out)
	return string(out)
}

func TestTheCommandsForCertificates(t *testing.T) {
	const page = "operate/certificates.md"
	files(t, ".go") // so that go test's cache notices changes of the programs
	install(t, "./cmd/tenet", "./examples/counter")

	t.Run("three hosts", func(t *testing.T) {
		out := runAlone(t, `counter -id 1 -dir open -peers 1=10.0.0.1:7001 && exit 1; test ! -e open`+"\n"+
			sectionScript(t, page, "A new cluster on three hosts")+`
			echo "sum $(curl -sf -X POST 127.0.0.1:8002/add/5)"
			tenet node backup --timeout 3s -o plain 10.0.0.1:7001 && exit 1
			tenet node backup --cert certs/client.pem --key certs/client.key --ca certs/ca.pem -o stolen 10.0.0.1:7001 && exit 1
			tenet cert --dir certs node/1 admin
			tenet node backup $as -o backup 10.0.0.1:7001
			echo "open to others: $(find data1 certs/*.key -perm /077 | wc -l)"`)
		for _, want := range []string{
			"or, if the network is trusted, set Insecure", "created the cluster", "sum 5", "it may expect TLS",
			"expected the URI tenet://cluster/tenet/admin", "renewed certs/node-1.pem", "open to others: 0",
		} {
			require.Contains(t, out, want)
		}
	})

	t.Run("a running cluster", func(t *testing.T) {
		const addOne = `echo "sum $(curl -sf -X POST 127.0.0.1:8003/add/1)"` + "\n"
		out := runAlone(t, sectionScript(t, "operate/cluster.md", "Start a cluster")+
			sectionScript(t, page, "Move a running cluster to TLS")+addOne+
			sectionScript(t, page, "Renewal")+"stop 1; start 1; ready 1; stop 2\n"+addOne+
			"tenet node status --cluster orders 127.0.0.1:7001 && exit 1; true")
		require.Contains(t, out, "sum 7")
		require.Contains(t, out, "it may expect TLS")
	})
}
