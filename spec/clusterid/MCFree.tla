------------------------------- MODULE MCFree -------------------------------
\* No story is fixed here. Three nodes are deployed in each usual way, and the
\* environment chooses the faults: a crash, a machine that is gone for good, a lost
\* disk, a removal or a write outside the log, at any node and at any time.
EXTENDS ClusterID

CONSTANT MaxFaults

All == {11, 12, 13}

\* All three have created the cluster, and have equal Peers.
WithPeers(n) == [Numbered("production", n, PeersAt(All), NumberedDisk(n, All)) EXCEPT !.dynamic = TRUE]

\* Nodes 2 and 3 have joined node 1, whose Peers list only itself.
GrownWithPeers(n) == [WithPeers(n) EXCEPT !.disk = Grown(@), !.peers = IF n = 11 THEN PeersAt({11}) ELSE @]

\* The same with etcd's flags, so node 1 needs no command.
LikeEtcd(n) == [GrownWithPeers(n) EXCEPT !.creates = "by itself"]

\* Node 4 has replaced node 1 on its machine, which has kept the Peers of node 1.
Replaced(n) ==
    LET id(m) == IF m = 11 THEN 4 ELSE Digit(m)
        current == DiskOf(n, All, id)
        joined == [current EXCEPT !.cluster.nodes = {1}, !.cluster.directories = (1 :> DirectoryAt(10, 0)) @@ @]
    IN [LikeEtcd(n) EXCEPT !.disk = joined, !.peers = IF n = 11 THEN PeersAt({11}) ELSE (4 :> 11) @@ @]

\* All three are founders, and the seeds lead to all.
WithNames(n) == WithName("production", n, All, NamedDisk(n, All))

\* The first node is the only founder.
GrownWithNames(n) == [WithNames(n) EXCEPT !.disk = Grown(@), !.founders = {1}]

\* It is also the only seed.
FirstIsSeed(n) == [GrownWithNames(n) EXCEPT !.dns = {11}, !.peers = StoredBy(NamedDisk(n, All))]

\* Three founders of a store, which has data outside its log.
StoreWithNames(n) == [WithNames(n) EXCEPT !.disk.outside = "deliverable"]

Free(Deploy(_)) == [Story([n \in All |-> Deploy(n)]) EXCEPT !.faults = AnyFaults(MaxFaults)]

MCStories ==
    [withPeers |-> Free(WithPeers),
     grownWithPeers |-> Free(GrownWithPeers),
     likeEtcd |-> Free(LikeEtcd),
     replaced |-> Free(Replaced),
     storeWithNames |-> Free(StoreWithNames),
     grownWithNames |-> Free(GrownWithNames),
     firstIsSeed |-> Free(FirstIsSeed)]
=============================================================================
