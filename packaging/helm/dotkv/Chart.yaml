apiVersion: v2
name: dotkv
description: A leaderless, replicated, partitioned key-value database
type: application
version: 1.5.0-SNAPSHOT
appVersion: 1.5.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
keywords: [database, key-value]
