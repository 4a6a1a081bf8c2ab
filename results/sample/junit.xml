<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="testsets/walkthrough.csv" time="1.341" tests="109" failures="0" errors="0">
 <testsuite name="Set 1: a transfer across clusters" tests="33" failures="0" errors="0" skipped="0" time="0.305" timestamp="2027-01-06T06:37:08">
  <properties>
   <property name="testset" value="testsets/walkthrough.csv"></property>
   <property name="verdict" value="pass"></property>
   <property name="score" value="10"></property>
   <property name="max_score" value="10"></property>
   <property name="containment" value="none: the nodes had the rights of the user who ran them"></property>
   <property name="bank" value="reference server (bin/server)"></property>
   <property name="setting" value="9 nodes in 3 clusters, 9000 items with a balance of 10; reference server (bin/server); strict rules; order conflict, fault pause"></property>
   <property name="title of set 1" value="a transfer across clusters"></property>
  </properties>
  <testcase name="the balance of every item should follow from the answers" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the money of c1 should add up" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the money of c2 should add up" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the money of c3 should add up" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the money of the bank should add up" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the live nodes of a cluster should agree (c1)" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the live nodes of a cluster should agree (c2)" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the live nodes of a cluster should agree (c3)" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of every item should be 0 or more" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n1 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n2 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n3 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n4 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n5 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n6 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n7 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n8 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="n9 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="reads should return the balances that the nodes report" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="one order of the commands should explain all answers" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the outcome of line 2 should be right" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of c1 should be right" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of c2 should be right" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the outcome of (1001, 3001, 10) should be as in the expected file" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of item 1001 on n1 should be as in the expected file" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of item 1001 on n2 should be as in the expected file" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of item 1001 on n3 should be as in the expected file" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of item 3001 on n4 should be as in the expected file" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of item 3001 on n5 should be as in the expected file" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the balance of item 3001 on n6 should be as in the expected file" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the number of views (elections) in c1 should be 1" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the number of views (elections) in c2 should be 1" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
  <testcase name="the number of views (elections) in c3 should be 1" classname="testsets/walkthrough.csv: Set 1" time="0.000"></testcase>
 </testsuite>
 <testsuite name="Set 2: the receiver&#39;s cluster has no majority" tests="36" failures="0" errors="0" skipped="0" time="0.554" timestamp="2027-01-06T06:37:08">
  <properties>
   <property name="testset" value="testsets/walkthrough.csv"></property>
   <property name="verdict" value="pass"></property>
   <property name="score" value="11"></property>
   <property name="max_score" value="11"></property>
   <property name="containment" value="none: the nodes had the rights of the user who ran them"></property>
   <property name="bank" value="reference server (bin/server)"></property>
   <property name="setting" value="9 nodes in 3 clusters, 9000 items with a balance of 10; reference server (bin/server); strict rules; order conflict, fault pause"></property>
   <property name="title of set 2" value="the receiver&#39;s cluster has no majority"></property>
  </properties>
  <testcase name="the balance of every item should follow from the answers" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the money of c1 should add up" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the money of c2 should add up" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the money of c3 should add up" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the money of the bank should add up" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the live nodes of a cluster should agree (c1)" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the live nodes of a cluster should agree (c2)" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the live nodes of a cluster should agree (c3)" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the balance of every item should be 0 or more" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n1 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n2 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n3 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n4 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n5 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n7 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n8 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="n9 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="reads should return the balances that the nodes report" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="one order of the commands should explain all answers" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the outcome of line 3 should be right" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the read in line 4 should return the right balance" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the read in line 6 should return the right balance" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the outcome of line 7 should be right" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the balance of c1 should be right" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the balance of c2 should be right" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the outcome of (1001, 3001, 10) should be as in the expected file" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the value of (1001) should be as in the expected file" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the value of (3001) should be as in the expected file" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the balance of item 1001 on n1 should be as in the expected file" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the balance of item 1001 on n2 should be as in the expected file" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the balance of item 1001 on n3 should be as in the expected file" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the balance of item 3001 on n4 should be as in the expected file" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the balance of item 3001 on n5 should be as in the expected file" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the balance of item 3001 on n6 should be as in the expected file" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the number of views (elections) in c1 should be 1" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
  <testcase name="the number of views (elections) in c3 should be 1" classname="testsets/walkthrough.csv: Set 2" time="0.000"></testcase>
 </testsuite>
 <testsuite name="Set 3: transfers that lack the money" tests="40" failures="0" errors="0" skipped="0" time="0.236" timestamp="2027-01-06T06:37:08">
  <properties>
   <property name="testset" value="testsets/walkthrough.csv"></property>
   <property name="verdict" value="pass"></property>
   <property name="score" value="11"></property>
   <property name="max_score" value="11"></property>
   <property name="containment" value="none: the nodes had the rights of the user who ran them"></property>
   <property name="bank" value="reference server (bin/server)"></property>
   <property name="setting" value="9 nodes in 3 clusters, 9000 items with a balance of 10; reference server (bin/server); strict rules; order conflict, fault pause"></property>
   <property name="title of set 3" value="transfers that lack the money"></property>
  </properties>
  <testcase name="the balance of every item should follow from the answers" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the money of c1 should add up" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the money of c2 should add up" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the money of c3 should add up" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the money of the bank should add up" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the live nodes of a cluster should agree (c1)" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the live nodes of a cluster should agree (c2)" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the live nodes of a cluster should agree (c3)" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the balance of every item should be 0 or more" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n1 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n2 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n3 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n4 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n5 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n6 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n7 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n8 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="n9 should have no lock or open transfer at the end" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="reads should return the balances that the nodes report" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="one order of the commands should explain all answers" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the outcome of line 8 should be right" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the outcome of line 9 should be right" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the outcome of line 10 should be right" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the read in line 11 should return the right balance" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the read in line 12 should return the right balance" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the outcome of line 13 should be right" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the balance of c1 should be right" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the balance of c2 should be right" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the balance of c3 should be right" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the outcome of (1001, 3001, 101) should be as in the expected file" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the outcome of (3001, 1001, 50) should be as in the expected file" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the outcome of (3001, 5001, 1) should be as in the expected file" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the value of (1001) should be as in the expected file" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the value of (3001) should be as in the expected file" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the balance of item 1001 should be as in the expected file" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the balance of item 3001 should be as in the expected file" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the balance of item 5001 should be as in the expected file" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the number of views (elections) in c1 should be 1" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the number of views (elections) in c2 should be 1" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
  <testcase name="the number of views (elections) in c3 should be 1" classname="testsets/walkthrough.csv: Set 3" time="0.000"></testcase>
 </testsuite>
</testsuites>
