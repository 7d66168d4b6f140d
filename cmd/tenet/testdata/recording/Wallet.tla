---- MODULE Wallet ----
EXTENDS Integers
CONSTANT Start
VARIABLE balance
Init == balance = Start
Deposit(amount) == balance' = balance + amount
Withdraw(amount, result) == balance >= amount /\ balance' = balance - amount /\ result = balance'
====
