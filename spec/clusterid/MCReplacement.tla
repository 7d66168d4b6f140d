--------------------------- MODULE MCReplacement ----------------------------
\* A named node on an empty disk finds more than its cluster.
EXTENDS ClusterID

Production == {11, 12, 13}

Member(n, dns) == WithName("production", n, dns, NamedDisk(n, Production))
Empty(n, dns) == WithName("production", n, dns, EmptyDisk)

\* A fourth machine runs on a volume of an earlier deployment.
Leftover ==
    LET dns == {11, 12, 13, 14}
        leftover == WithName("production", 14, dns, NamedDisk(14, {14, 15, 16}))
    IN Story([n \in dns |-> CASE n = 11 -> Empty(n, dns) [] n = 14 -> leftover [] OTHER -> Member(n, dns)])

\* A cluster of another deployment has got an address behind the seeds.
Stranger ==
    LET dns == {11, 12, 13, 24}
        stranger == WithName("staging", 24, {24}, NamedDisk(24, {24}))
    IN Story([n \in dns |-> CASE n = 11 -> Empty(n, dns) [] n = 24 -> stranger [] OTHER -> Member(n, dns)])

\* Both founders have lost their disks, and the third node has the data. An
\* operator runs an init.
Founders ==
    LET machine(n) == IF n = 13 THEN Member(n, Production) ELSE Empty(n, Production)
    IN [Story([n \in Production |-> [machine(n) EXCEPT !.founders = {1, 2}]]) EXCEPT !.init = 11]

MCStories == [leftover |-> Leftover, stranger |-> Stranger, founders |-> Founders]
=============================================================================
