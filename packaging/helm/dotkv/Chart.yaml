apiVersion: v2
name: dotkv
description: A leaderless, replicated, partitioned key-value database
type: application
version: 1.0.0
appVersion: 1.0.0
kubeVersion: ">=1.27.0-0"
keywords: [database, key-value]
