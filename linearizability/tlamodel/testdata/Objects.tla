---- MODULE Objects ----
\* A register and a queue, as in package model, and a coin that nobody sees fall.
EXTENDS Sequences
CONSTANT Nil
VARIABLES value, queue
Init == value = Nil /\ queue = <<>>

Read(result) == result = value
Write(v) == value' = v /\ UNCHANGED queue
CAS(old, new) == value = old /\ Write(new)

Enqueue(v) == queue' = Append(queue, v) /\ UNCHANGED value
Dequeue(result) ==
  /\ IF queue = <<>> THEN result = Nil /\ UNCHANGED queue
                     ELSE result = Head(queue) /\ queue' = Tail(queue)
  /\ UNCHANGED value

Flip == \E side \in {0, 1} : Write(side)
====
