---------------------------- MODULE MCLostDisks -----------------------------
\* Nodes without names lose their disks, or get a longer list of Peers.
EXTENDS ClusterID

All == {11, 12, 13}

\* Node 1 has the only copy. It calls the other two, and exits for good.
Refused ==
    LET machine(n) == Numbered("production", n, PeersAt(All), IF n = 11 THEN NumberedDisk(n, All, 2) ELSE EmptyDisk)
    IN [Story([n \in All |-> Stopped(machine(n))]) EXCEPT !.faults = {<<"vanish", 11>>}]

\* Node 1 has run alone. Its Peers now list two new nodes, which have founded a cluster.
Extended ==
    LET second(n) == [NumberedDisk(n, {12, 13}, 3) EXCEPT !.cluster.nodes = {1, 2, 3}, !.log.voters = {1, 2, 3}]
        machine(n) == Numbered("production", n, PeersAt(All), IF n = 11 THEN NumberedDisk(n, {11}, 2) ELSE second(n))
    IN [Story([n \in All |-> [machine(n) EXCEPT !.dynamic = TRUE]]) EXCEPT !.delays = 1]

\* The same, but all three start together.
ExtendedAtOnce ==
    [Extended EXCEPT
       !.machines = [n \in All |-> Stopped([Extended.machines[n] EXCEPT !.disk = IF n = 11 THEN @ ELSE EmptyDisk])],
       !.delays = 0,
       !.faults = {<<"vanish", 11>>}]

\* Nodes 2 and 3 have joined node 1, whose Peers list only itself. It loses its disk.
LoneFounder ==
    LET peers(n) == PeersAt(IF n = 11 THEN {11} ELSE All)
        machine(n) == [Numbered("production", n, peers(n), Grown(NumberedDisk(n, All, 2))) EXCEPT !.dynamic = TRUE]
    IN [Story([n \in All |-> machine(n)]) EXCEPT !.faults = {<<"lose", 11>>}]

MCStories ==
    [refused |-> Refused,
     extended |-> [Extended EXCEPT !.faults = {<<"vanish", 11>>}],
     extendedAtOnce |-> ExtendedAtOnce,
     \* The clocks are wrong, but do not jump. See README.md.
     extendedWithWrongClocks |-> [Extended EXCEPT !.clocks = {Older}],
     loneFounder |-> LoneFounder]

\* A member calls the lone founder while it listens. MCFree does not assume that.
MCAssumed(n, R) == stage[n] = "Founding" => R # {}
=============================================================================
