------------------------------ MODULE Machines ------------------------------
(***************************************************************************)
(* The vocabulary in which a model describes its machines and their disks. *)
(*                                                                         *)
(* A machine has a number of two digits, which is also its usual address.  *)
(* The second digit is its name, or its node ID if it has no name. Machine *)
(* 12 has the data directories 120, 121 and so on. A named node that       *)
(* starts on an empty disk takes that number as its node ID.               *)
(***************************************************************************)
EXTENDS Rules

Digit(n) == n % 10
DirectoryAt(n, serial) == 10 * n + serial

NoLog == [index |-> 0, voters |-> {}]

\* home, follows and data are history, which the rules never see: the cluster to
\* which the disk really belongs or 0, the one that an operator has replaced by it
\* or 0, and the acknowledged writes that the disk holds.
\* outside describes a group that acknowledges writes without the log: "none",
\* "deliverable", "delivered", or "unknown" if its service cannot hand it over.
EmptyDisk ==
    [id |-> 0, cluster |-> NoCluster, log |-> NoLog, met |-> NoCluster, untried |-> FALSE,
     removed |-> FALSE, outdated |-> FALSE, copyOf |-> 0, rejectedBy |-> {}, displaced |-> FALSE,
     moved |-> FALSE, outside |-> "none", home |-> 0, follows |-> 0, data |-> {}]

\* The write that such a group acknowledges.
OutsideWrite == 2

\* The first disk of machine n, in a cluster that an init has created on the
\* machines S. ID(m) is the node ID of a machine.
DiskOf(n, S, ID(_)) ==
    LET ids == {ID(m) : m \in S}
        directories == [id \in ids |-> DirectoryAt(CHOOSE m \in S : ID(m) = id, 0)]
    IN [EmptyDisk EXCEPT
          !.id = ID(n),
          !.cluster = [id |-> ForInit(directories), origin |-> Founded, nodes |-> ids, directories |-> directories],
          !.log = [index |-> 1, voters |-> ids],
          !.home = DirectoryAt(Min(S), 0),
          !.data = {DirectoryAt(Min(S), 0)}]

NumberedDisk(n, S) == DiskOf(n, S, Digit)
NamedDisk(n, S) == DiskOf(n, S, LAMBDA m : DirectoryAt(m, 0))

\* The same, if the first machine has started alone, and the others have joined it.
Grown(disk) ==
    LET first == Min(disk.cluster.nodes) IN
    [disk EXCEPT
       !.cluster.nodes = {first},
       !.cluster.id.texts = [id \in {first} |-> @[id]],
       !.log.index = Cardinality(disk.log.voters)]

\* The same, if the cluster began with data: before its members agree on an ID, and after.
WithoutID(disk) == [disk EXCEPT !.cluster.id = NoID]
Agreed(disk) == [disk EXCEPT !.cluster.id = ForData(disk.cluster.directories)]

\* A restore and a recovery start a cluster of node 1 alone, with the data of the disk old.
RestoredDisk(n, S, old, Origin(_)) ==
    LET id(m) == IF m = Min(S) THEN 1 ELSE DirectoryAt(m, 0)
        disk == Agreed(Grown(DiskOf(n, S, id)))
    IN [disk EXCEPT !.cluster.origin = Origin(old.cluster.id), !.home = @ + 5, !.follows = old.home, !.data = {disk.home + 5}]

\* The same disk before its first start.
Untried(disk) == [WithoutID(disk) EXCEPT !.untried = TRUE, !.log.index = 0, !.home = 0, !.data = {}]

\* owner is history: the deployment for which the machine was configured. peers
\* maps node IDs to addresses. They are configured without a name, and else stored.
\* dns has the addresses for which the seeds stand. An empty node creates a cluster
\* "by command", "by itself" as with etcd's flags, or "at once" without its members.
Numbered(owner, n, peers, disk) ==
    [owner |-> owner, address |-> n, named |-> FALSE, dynamic |-> FALSE, peers |-> peers,
     seeds |-> {}, dns |-> {}, founders |-> {}, creates |-> "by command", disk |-> disk,
     running |-> disk.home # 0, genuine |-> TRUE]

WithName(owner, n, dns, disk) ==
    [Numbered(owner, n, <<>>, disk) EXCEPT
       !.named = TRUE, !.dynamic = TRUE, !.seeds = {owner}, !.dns = dns, !.founders = {1, 2, 3}]

\* The Peers of the machines S at their usual addresses.
PeersAt(S) == [id \in {Digit(n) : n \in S} |-> CHOOSE n \in S : Digit(n) = id]

\* The addresses that a disk has stored, if all its nodes ran at their usual ones.
StoredBy(disk) == [id \in DOMAIN disk.cluster.directories |-> disk.cluster.directories[id] \div 10]

Stopped(machine) == [machine EXCEPT !.running = FALSE]

\* A story has machines, and faults such as <<"crash", 12>>, each of which happens
\* at most once. delays is how many old reports may be in flight at a time. init is
\* the machine at which an operator runs one init at any time, or 0.
Story(machines) == [machines |-> machines, faults |-> {}, delays |-> 0, init |-> 0]

\* AnyFaults(k) lets the environment choose k faults: any kind, at any node and time.
AnyFaults(k) == {<<"any", i>> : i \in 1 .. k}
=============================================================================
