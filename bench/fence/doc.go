// Package fence tests fence.Tokens against real PostgreSQL and MariaDB servers,
// for Tenet's own tests.
//
//	apt-get install postgresql mariadb-server
//	go test -C bench/fence ./...
//
// The tests start their own servers on loopback, in temporary directories. If
// they run as root, the servers run as the user nobody.
package fence
