//go:build linux

package fence

import (
	"database/sql"
	"database/sql/driver"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"
	"github.com/lib/pq"
	"github.com/stretchr/testify/require"
)

// server is a running database server.
type server struct {
	driver.Connector
	// parameter is Tokens.Parameter, and isolate begins the statement that sets
	// the isolation level of a connection.
	parameter, isolate string
}

func postgres(t *testing.T) server {
	t.Helper()
	dir, port := scratch(t), freePort(t)
	data := filepath.Join(dir, "data")
	install(t, command(t, dir, "initdb", "-D", data, "-U", "test", "-A", "trust", "--no-sync", "--no-locale"))
	c, err := pq.NewConnector("host=127.0.0.1 user=test dbname=postgres sslmode=disable port=" + port)
	require.NoError(t, err)
	serve(t, c, syscall.SIGINT, command(t, dir, "postgres", "-D", data, "-h", "127.0.0.1", "-p", port, "-k", "", "-F"))
	return server{c, "$1", "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL "}
}

func mariaDB(t *testing.T) server {
	t.Helper()
	dir, port := scratch(t), freePort(t)
	data := "--datadir=" + filepath.Join(dir, "data")
	install(t, command(t, dir, "mariadb-install-db", "--no-defaults", data, "--tmpdir="+dir, "--innodb-log-file-size=8M"))
	config := mysql.NewConfig()
	config.Net, config.Addr, config.DBName = "tcp", "127.0.0.1:"+port, "test"
	c, err := mysql.NewConnector(config)
	require.NoError(t, err)
	serve(t, c, syscall.SIGTERM, command(t, dir, "mariadbd", "--no-defaults", data, "--tmpdir="+dir, "--innodb-log-file-size=8M",
		"--bind-address=127.0.0.1", "--port="+port, "--socket=socket", "--skip-grant-tables", "--innodb-flush-log-at-trx-commit=0"))
	return server{c, "?", "SET SESSION TRANSACTION ISOLATION LEVEL "}
}

// nobody is the user and group of the servers if the test runs as root, which
// PostgreSQL refuses.
const nobody = 65534

// scratch returns a directory that the servers can reach, unlike t.TempDir.
func scratch(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("/tmp", "fence")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	if os.Getuid() == 0 {
		require.NoError(t, os.Chown(dir, nobody, nobody))
	}
	return dir
}

func freePort(t *testing.T) string {
	t.Helper()
	l, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	require.NoError(t, err)
	require.NoError(t, l.Close())
	return strconv.Itoa(l.Addr().(*net.TCPAddr).Port)
}

// command finds a program in PATH, or where Debian installs it.
func command(t *testing.T, dir, program string, args ...string) *exec.Cmd {
	t.Helper()
	path, err := exec.LookPath(program)
	for _, pattern := range []string{"/usr/lib/postgresql/*/bin/", "/usr/sbin/"} {
		if found, _ := filepath.Glob(pattern + program); err != nil && found != nil {
			path, err = found[len(found)-1], nil
		}
	}
	require.NoError(t, err, "install the packages postgresql and mariadb-server")
	c := exec.CommandContext(t.Context(), path, args...)
	c.Dir, c.SysProcAttr = dir, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if os.Getuid() == 0 {
		c.SysProcAttr.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
	}
	return c
}

func install(t *testing.T, c *exec.Cmd) {
	t.Helper()
	output, err := c.CombinedOutput()
	require.NoError(t, err, "%s", output)
}

// serve runs a server until the test ends, and returns when it accepts
// connections.
func serve(t *testing.T, connector driver.Connector, stop os.Signal, c *exec.Cmd) {
	t.Helper()
	log, err := os.Create(filepath.Join(c.Dir, "log"))
	require.NoError(t, err)
	c.Stdout, c.Stderr, c.WaitDelay = log, log, time.Minute
	c.Cancel = func() error { return c.Process.Signal(stop) }
	require.NoError(t, c.Start())
	require.NoError(t, log.Close())
	t.Cleanup(func() { _ = c.Wait() }) // it reports the cancellation
	db := sql.OpenDB(connector)
	defer func() { require.NoError(t, db.Close()) }()
	for begin := time.Now(); ; time.Sleep(100 * time.Millisecond) {
		if err := db.PingContext(t.Context()); err == nil {
			return
		} else if time.Since(begin) > time.Minute {
			output, _ := os.ReadFile(log.Name())
			require.Fail(t, fmt.Sprintf("%s does not start: %v\n%s", c.Path, err, output))
		}
	}
}
