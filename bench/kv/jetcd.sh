#!/usr/bin/env bash
# Takes watches of jetcd, etcd's Java client, through an expired token and a restart of the server. It fails if one misses an
# event. It runs against etcd as the control, and then against tenet-kv.
#
#   bench/kv/jetcd.sh     # listens on loopback, at the two ports after PORT (19360)
#
# It needs Go, a JDK of version 11 or later, and Maven, which fetches jetcd.
. "$(dirname "$0")/../scratch.sh"

echo "# installing"
go build -C "$here" -ldflags='-s -w' -o "$work/tenet-kv" github.com/tenet-go/tenet/kv/server/cmd/tenet-kv
go build -C "$here" -ldflags='-s -w' -o "$work/etcd" go.etcd.io/etcd/server/v3
mvn -q -B -f "$here/testdata/jetcd/pom.xml" -Dmdep.outputFile="$work/classpath" \
  org.apache.maven.plugins:maven-dependency-plugin:3.6.1:build-classpath

client=http://127.0.0.1:$((${PORT:-19360} + 1))
peer=http://127.0.0.1:$((${PORT:-19360} + 2))
# check PROGRAM [JAVA_FLAG]
check() {
  echo "# $1"
  java "${@:2}" -cp "$(cat "$work/classpath")" "$here/testdata/jetcd/Resume.java" "$client" \
    "$work/$1" --name m --data-dir "$work/$1.data" --log-level error --auth-token-ttl 3 --bcrypt-cost 4 \
    --listen-client-urls "$client" --advertise-client-urls "$client" \
    --listen-peer-urls "$peer" --initial-advertise-peer-urls "$peer" --initial-cluster "m=$peer"
}
check etcd -Dcontrol=true
check tenet-kv
echo "# jetcd has missed no event"
