----------------------------- MODULE MCNeighbor -----------------------------
\* Two deployments have the default name, and get each other's former addresses.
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
            [Numbered(owner, n, [PeersAt(S) EXCEPT ![Digit(n)] = At(n)], NumberedDisk(n, S))
                EXCEPT !.address = At(n)]
    IN Both(running, machine)

\* Clusters that have moved to names keep equal node IDs.
WithNames(running, Disk(_, _)) ==
    LET machine(owner, S, n) ==
            [WithName(owner, n, S, Disk(n, S))
                EXCEPT !.address = Moved(n), !.peers = StoredBy(Disk(n, S))]
    IN Both(running, machine)

Neighbors(machines) == [Story(machines) EXCEPT !.faults = {<<"crash", n>> : n \in {11, 23}}]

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
    (11 :> [Numbered("production", 11, <<21>>, NumberedDisk(11, {11}))
               EXCEPT !.address = 21, !.dynamic = TRUE]) @@ machines

\* The third node of production is gone, and a detached copy of it has its address.
Copy ==
    LET original == NumberedDisk(13, Production)
        copy == Agreed([original EXCEPT
                   !.cluster = [@ EXCEPT !.origin = Detached, !.nodes = {3}, !.directories = 3 :> DirectoryAt(23, 0)],
                   !.log.voters = {3}, !.home = @ + 5, !.data = {original.home + 5}])
    IN (23 :> [Numbered("staging", 13, 3 :> 13, copy) EXCEPT !.dynamic = TRUE]) @@ WithoutNames({11, 12}, Moved)

\* Two clusters of one deployment have the same seeds, which lead to both.
SameSeeds(A, B, Disk(_, _)) ==
    LET machine(n) == WithName("production", n, A \cup B, Disk(n, IF n \in A THEN A ELSE B))
    IN [Story([n \in A \cup B |-> [machine(n) EXCEPT !.founders = {1}]]) EXCEPT !.delays = 1]

Twins(n, S) == RestoredDisk(n, S, NamedDisk(31, {31}), Restored)

\* Both clusters are older than IDs, and their disks have changed in some way since.
Older(machines, Change(_)) == [n \in DOMAIN machines |-> [machines[n] EXCEPT !.disk = Change(@)]]

MCStories ==
    [reused |-> Neighbors(WithoutNames(Bare, Moved)),
     reusedWithoutIDs |-> Neighbors(Older(WithoutNames(Bare, Moved), WithoutID)),
     swapped |-> Neighbors(WithoutNames(Bare, Swapped)),
     swappedWithoutIDs |-> Neighbors(Older(WithoutNames(Bare, Swapped), WithoutID)),
     unmet |-> Neighbors(Older(Unmet(WithoutNames(Bare, Moved)), WithoutID)),
     unmetWithIDs |-> Neighbors(Older(Unmet(WithoutNames(Bare, Moved)), Agreed)),
     fresh |-> Neighbors(Fresh(WithoutNames(Bare, Moved))),
     lone |-> Neighbors(Lone(WithoutNames({22, 23}, Moved))),
     copy |-> Neighbors(Copy),
     named |-> Neighbors(WithNames(Bare, NamedDisk)),
     equalIDs |-> Neighbors(Older(WithNames(Bare, NumberedDisk), WithoutID)),
     unmetWithNames |-> Neighbors(Older(Unmet(WithNames(Bare, NumberedDisk)), WithoutID)),
     sameSeeds |-> SameSeeds({11}, {22}, NamedDisk),
     twins |-> SameSeeds({11}, {22, 23}, Twins)]
=============================================================================
