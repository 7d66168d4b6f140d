------------------------------ MODULE MCClones ------------------------------
\* Staging starts from snapshots of production's disks, with seeds of its own. The
\* copies have stored production's addresses. Then production has a rolling restart.
EXTENDS ClusterID

Production == {11, 12, 13}
Staging == {21, 22}

Clones ==
    LET snapshot(n) == NamedDisk(10 + Digit(n), Production)
        machine(owner, n, dns) == [WithName(owner, n, dns, snapshot(n)) EXCEPT !.peers = StoredBy(snapshot(n))]
        original(n) == machine("production", n, Production)
        clone(n) == [Stopped(machine("staging", n, Staging)) EXCEPT !.genuine = FALSE, !.disk.moved = TRUE]
    IN [Story([n \in Production \cup Staging |-> IF n \in Staging THEN clone(n) ELSE original(n)])
           EXCEPT !.faults = {<<"crash", 11>>, <<"crash", 12>>}]

\* Production itself moves to new addresses and new seeds.
Move ==
    LET moved(n) == [NamedDisk(n, Production) EXCEPT !.moved = TRUE]
        machine(n) == [WithName("production", n, {31, 32}, moved(n)) EXCEPT !.address = 30 + Digit(n)]
    IN Story([n \in {11, 12} |-> Stopped(machine(n))])

MCStories == [clones |-> Clones, move |-> Move]

\* One clone may miss its original. The other reaches it at its first start, or else
\* nothing tells the two from a cluster that moves.
MCAssumed(n, R) == (n = 22 /\ stage[n] = "Opening" /\ stoppedFor[n] = {}) => \E r \in R : r.machine = 12
=============================================================================
