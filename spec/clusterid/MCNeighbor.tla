----------------------------- MODULE MCNeighbor -----------------------------
\* Two deployments have the default name, and get each other's former addresses.
\* Each survey takes the other cluster for older or for younger.
EXTENDS ClusterID

Production == {11, 12, 13}
Staging == {21, 22, 23}

\* The third node of production has moved, and that of staging has its address.
\* Only nodes that have moved have current Peers.
Moved(n) == CASE n = 13 -> 14 [] n = 23 -> 13 [] OTHER -> n

\* Besides, the first node of production has the address of that of staging.
Swapped(n) == CASE n = 11 -> 21 [] n = 21 -> 24 [] OTHER -> Moved(n)

Both(running, Make(_, _, _)) ==
    [n \in running |-> IF n \in Production THEN Make("production", Production, n) ELSE Make("staging", Staging, n)]

WithoutNames(running, At(_)) ==
    LET machine(owner, S, n) ==
            [Numbered(owner, n, [PeersAt(S) EXCEPT ![Digit(n)] = At(n)], NumberedDisk(n, S, n \div 10 + 1))
                EXCEPT !.address = At(n)]
    IN Both(running, machine)

\* Clusters that have moved to names keep equal node IDs.
WithNames(running, Disk(_, _, _)) ==
    LET machine(owner, S, n) ==
            [WithName(owner, n, S, Disk(n, S, n \div 10 + 1))
                EXCEPT !.address = Moved(n), !.peers = StoredBy(Disk(n, S, 2))]
    IN Both(running, machine)

Neighbors(machines) ==
    [Story(machines) EXCEPT !.clocks = AnyClock, !.faults = {<<"crash", n>> : n \in {11, 23}}]

\* Each cluster has a quorum, and none to spare.
Bare == {11, 12, 22, 23}

\* The third node of production has never started, so nobody knows its directory.
Unmet(machines) ==
    [n \in DOMAIN machines |->
        IF n \in Staging THEN machines[n]
        ELSE [machines[n] EXCEPT !.disk.cluster.directories = [id \in {1, 2} |-> @[id]]]]

\* The node of staging at production's address starts on an empty disk.
Fresh(machines) == [machines EXCEPT ![23].disk = EmptyDisk, ![23].running = FALSE]

\* Production is a single node, at the former address of staging's first.
Lone(machines) ==
    (11 :> [Numbered("production", 11, <<21>>, NumberedDisk(11, {11}, 2))
               EXCEPT !.address = 21, !.dynamic = TRUE]) @@ machines

\* The same, but it is founded now, while the first node of staging runs elsewhere.
FreshLone ==
    LET staging == WithoutNames({21, 22, 23}, LAMBDA n : IF n = 21 THEN 24 ELSE n)
        fresh == [Numbered("production", 11, <<21>>, NumberedDisk(11, {11}, Now)) EXCEPT !.address = 21]
    IN [n \in {11, 21, 22, 23} |-> [(IF n = 11 THEN fresh ELSE staging[n]) EXCEPT !.dynamic = TRUE]]

\* Both have one founder with the same name. That of production is founded now, at the
\* address of that of staging, which is down for good.
FreshLoneWithNames ==
    LET grown(n) == Grown(NamedDisk(n, Staging, 2))
        member(n) == [WithName("staging", n, {22, 23}, grown(n)) EXCEPT !.peers = StoredBy(grown(n))]
        fresh == [WithName("production", 11, {21}, NamedDisk(11, {11}, Now)) EXCEPT !.address = 21]
    IN [n \in {11, 22, 23} |-> [(IF n = 11 THEN fresh ELSE member(n)) EXCEPT !.founders = {1}]]

MCStories ==
    [reused |-> Neighbors(WithoutNames(Bare, Moved)),
     swapped |-> Neighbors(WithoutNames(Bare, Swapped)),
     unmet |-> Neighbors(Unmet(WithoutNames(Bare, Moved))),
     fresh |-> Neighbors(Fresh(WithoutNames(Bare, Moved))),
     lone |-> Neighbors(Lone(WithoutNames({22, 23}, Moved))),
     freshLone |-> Neighbors(FreshLone),
     freshLoneWithNames |-> Neighbors(FreshLoneWithNames),
     named |-> Neighbors(WithNames(Bare, NamedDisk)),
     equalIDs |-> Neighbors(WithNames(Bare, NumberedDisk)),
     unmetWithNames |-> Neighbors(Unmet(WithNames(Bare, NumberedDisk)))]
=============================================================================
