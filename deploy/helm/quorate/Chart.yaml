apiVersion: v2
name: quorate
description: An etcd-compatible key-value store for many tenants
type: application
version: 0.7.0-SNAPSHOT
appVersion: 0.7.0-SNAPSHOT
keywords: [etcd, zookeeper, multi-tenancy]
