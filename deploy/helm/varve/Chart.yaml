# SPDX-License-Identifier: Apache-2.0
apiVersion: v2
name: varve
description: A Kafka-compatible broker whose cluster comes back from its bucket alone
type: application
version: 0.4.0
appVersion: 0.4.0
# From 1.28, a StatefulSet's pods have their number as a label.
kubeVersion: ">=1.28.0-0"
