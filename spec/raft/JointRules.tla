----------------------------- MODULE JointRules -----------------------------
(* RaftRules with membership changes by joint consensus (Ongaro and           *)
(* Ousterhout 2014, section 6). JointProof.tla proves the same properties     *)
(* across any sequence of changes, for any number of nodes.                   *)
(*                                                                            *)
(* A configuration is a command in the log. It names two groups of voters,    *)
(* Old and New, and is joint if they differ. To change from group A to B, a   *)
(* leader appends <<A, B>> and then <<B, B>>. A node uses the last            *)
(* configuration in its log, committed or not. Every other node is a learner: *)
(* it follows the same rules, and is not counted.                             *)
EXTENDS RaftRules

\* The constant Quorum of RaftRules is not used, and may be empty.
CONSTANTS Group, Majority, Config, Old, New, First

\* <<Q, V>> \in Majority says that Q contains a majority of the voters V.
ASSUME Group \subseteq SUBSET Node /\ Majority \subseteq Group \X Group
ASSUME \A P, Q, V \in Group :
  <<P, V>> \in Majority /\ <<Q, V>> \in Majority => P \cap Q # {}

ASSUME Config \subseteq Command
ASSUME Old \in [Config -> Group] /\ New \in [Config -> Group]
ASSUME First \in Config /\ Old[First] = New[First]

\* The configurations with their indexes and terms. Every log begins with First.
AllConfigs == {<<i, t, c>> \in commands : c \in Config} \cup {<<0, 0, First>>}

Configs(l) == {<<i, t, c>> \in AllConfigs : <<i, t>> \in l}

IsLast(l, i) == \A <<j, t, c>> \in Configs(l) : j <= i

Decides(Q, c) == <<Q, Old[c]>> \in Majority /\ <<Q, New[c]>> \in Majority

\* Q is a quorum of the last configuration in log l.
IsQuorumOf(l, Q) == \E <<i, t, c>> \in Configs(l) : IsLast(l, i) /\ Decides(Q, c)

\* Q is a quorum of the configuration that node n uses.
IsQuorum(n, Q) == IsQuorumOf(log[n], Q)

---------------------------------------------------------------------------
Propose(n, i, v) ==
  /\ v \notin Config
  /\ AppendEntry(n, i, v)

\* The leader has committed an entry of its own term, and all configurations in
\* its log. The next one includes the voters to which the last one led.
Reconfigure(n, i, c) ==
  /\ <<commit[n], term[n]>> \in committed
  /\ IsLast(log[n], commit[n])
  /\ \E <<j, t, d>> \in Configs(log[n]) : IsLast(log[n], j) /\ Old[c] = New[d]
  /\ AppendEntry(n, i, c)

JointBecomeLeader(n, Q) ==
  /\ IsQuorum(n, Q)
  /\ BecomeLeader(n, Q)

\* The leader need not be among the voters.
JointCommit(n, i, Q) ==
  /\ IsQuorum(n, Q)
  /\ Commit(n, i, Q)

\* The answer may leave when the leader has stepped down, as one does that has
\* removed itself. So the rule reads the leader's log, not the node's.
JointConfirmRead(n, r, i, Q) ==
  /\ IsQuorumOf(leaderLog[term[n]], Q)
  /\ ConfirmRead(n, r, i, Q)

JointNext ==
  \/ Common
  \/ \E n \in Node, i \in Index :
       \/ \E v \in Command : Propose(n, i, v)
       \/ \E c \in Config : Reconfigure(n, i, c)
  \/ \E n \in Node, Q \in Group :
       \/ JointBecomeLeader(n, Q)
       \/ \E i \in Index : JointCommit(n, i, Q)
       \/ \E r \in Read, i \in Index : JointConfirmRead(n, r, i, Q)

JointSpec == Init /\ [][JointNext]_vars
=============================================================================
