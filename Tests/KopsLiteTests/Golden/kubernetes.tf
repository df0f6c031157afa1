# Written by kopslite for the cluster demo.example.com; do not edit.

terraform {
  required_providers {
    aws = {
      "source"  = "hashicorp/aws"
      "version" = ">= 5.0.0"
    }
  }
}

provider "aws" {
  region = "us-east-1"
}

locals {
  cluster_name                 = "demo.example.com"
  master_autoscaling_group_ids = [aws_autoscaling_group.control-plane-us-east-1c-masters-demo-example-com.id]
  master_security_group_ids    = [aws_security_group.masters-demo-example-com.id]
  masters_role_arn             = aws_iam_role.masters-demo-example-com.arn
  masters_role_name            = aws_iam_role.masters-demo-example-com.name
  node_autoscaling_group_ids   = [aws_autoscaling_group.nodes-demo-example-com.id]
  node_security_group_ids      = [aws_security_group.nodes-demo-example-com.id]
  node_subnet_ids              = [aws_subnet.us-east-1c-demo-example-com.id]
  nodes_role_arn               = aws_iam_role.nodes-demo-example-com.arn
  nodes_role_name              = aws_iam_role.nodes-demo-example-com.name
  region                       = "us-east-1"
  route_table_public_id        = aws_route_table.demo-example-com.id
  subnet_us-east-1c_id         = aws_subnet.us-east-1c-demo-example-com.id
  vpc_cidr_block               = aws_vpc.demo-example-com.cidr_block
  vpc_id                       = aws_vpc.demo-example-com.id
  vpc_ipv6_cidr_block          = aws_vpc.demo-example-com.ipv6_cidr_block
  vpc_ipv6_cidr_length         = try(tonumber(split("/", local.vpc_ipv6_cidr_block)[1]), null)
}

output "cluster_name" {
  value = local.cluster_name
}

output "master_autoscaling_group_ids" {
  value = local.master_autoscaling_group_ids
}

output "master_security_group_ids" {
  value = local.master_security_group_ids
}

output "masters_role_arn" {
  value = local.masters_role_arn
}

output "masters_role_name" {
  value = local.masters_role_name
}

output "node_autoscaling_group_ids" {
  value = local.node_autoscaling_group_ids
}

output "node_security_group_ids" {
  value = local.node_security_group_ids
}

output "node_subnet_ids" {
  value = local.node_subnet_ids
}

output "nodes_role_arn" {
  value = local.nodes_role_arn
}

output "nodes_role_name" {
  value = local.nodes_role_name
}

output "region" {
  value = local.region
}

output "route_table_public_id" {
  value = local.route_table_public_id
}

output "subnet_us-east-1c_id" {
  value = local.subnet_us-east-1c_id
}

output "vpc_cidr_block" {
  value = local.vpc_cidr_block
}

output "vpc_id" {
  value = local.vpc_id
}

output "vpc_ipv6_cidr_block" {
  value = local.vpc_ipv6_cidr_block
}

output "vpc_ipv6_cidr_length" {
  value = local.vpc_ipv6_cidr_length
}

resource "aws_autoscaling_group" "control-plane-us-east-1c-masters-demo-example-com" {
  capacity_rebalance    = false
  load_balancers        = []
  max_instance_lifetime = 0
  max_size              = 1
  min_size              = 1
  name                  = "control-plane-us-east-1c.masters.demo.example.com"
  protect_from_scale_in = false
  suspended_processes   = []
  target_group_arns     = []
  vpc_zone_identifier   = [aws_subnet.us-east-1c-demo-example-com.id]

  launch_template {
    id      = aws_launch_template.control-plane-us-east-1c-masters-demo-example-com.id
    version = aws_launch_template.control-plane-us-east-1c-masters-demo-example-com.latest_version
  }

  tag {
    key                 = "KubernetesCluster"
    propagate_at_launch = true
    value               = "demo.example.com"
  }

  tag {
    key                 = "Name"
    propagate_at_launch = true
    value               = "control-plane-us-east-1c.masters.demo.example.com"
  }

  tag {
    key                 = "k8s.io/role/master"
    propagate_at_launch = true
    value               = "1"
  }

  tag {
    key                 = "kops.k8s.io/instancegroup"
    propagate_at_launch = true
    value               = "control-plane-us-east-1c"
  }

  tag {
    key                 = "kopslite.io/hook/control-plane-us-east-1c-NTHLifecycleHook"
    propagate_at_launch = true
    value               = "1"
  }

  tag {
    key                 = "kopslite.io/launched-from"
    propagate_at_launch = true
    value               = "SSH-key=0944d67c additionalUserData=44136fa3 disk=afa07184 image=ami-00000000000000003 machine-type=0edddd72 nodeup=30a101d4 reader-key=… setting=e64ad3dc"
  }

  tag {
    key                 = "kubernetes.io/cluster/demo.example.com"
    propagate_at_launch = true
    value               = "owned"
  }

  tag {
    key                 = "team"
    propagate_at_launch = true
    value               = "a"
  }
}

resource "aws_autoscaling_group" "nodes-demo-example-com" {
  capacity_rebalance    = false
  load_balancers        = []
  max_instance_lifetime = 0
  max_size              = 2
  min_size              = 2
  name                  = "nodes.demo.example.com"
  protect_from_scale_in = false
  suspended_processes   = []
  target_group_arns     = []
  vpc_zone_identifier   = [aws_subnet.us-east-1c-demo-example-com.id]

  launch_template {
    id      = aws_launch_template.nodes-demo-example-com.id
    version = aws_launch_template.nodes-demo-example-com.latest_version
  }

  tag {
    key                 = "KubernetesCluster"
    propagate_at_launch = true
    value               = "demo.example.com"
  }

  tag {
    key                 = "Name"
    propagate_at_launch = true
    value               = "nodes.demo.example.com"
  }

  tag {
    key                 = "k8s.io/cluster-autoscaler/node-template/label/kops.k8s.io/instancegroup"
    propagate_at_launch = true
    value               = "nodes"
  }

  tag {
    key                 = "k8s.io/cluster-autoscaler/node-template/label/node-role.kubernetes.io/node"
    propagate_at_launch = true
    value               = ""
  }

  tag {
    key                 = "k8s.io/role/node"
    propagate_at_launch = true
    value               = "1"
  }

  tag {
    key                 = "kops.k8s.io/instancegroup"
    propagate_at_launch = true
    value               = "nodes"
  }

  tag {
    key                 = "kopslite.io/hook/nodes-NTHLifecycleHook"
    propagate_at_launch = true
    value               = "1"
  }

  tag {
    key                 = "kopslite.io/launched-from"
    propagate_at_launch = true
    value               = "SSH-key=0944d67c additionalUserData=44136fa3 disk=38a1183f image=ami-00000000000000003 machine-type=0edddd72 nodeup=30a101d4 reader-key=… setting=e64ad3dc"
  }

  tag {
    key                 = "kubernetes.io/cluster/demo.example.com"
    propagate_at_launch = true
    value               = "owned"
  }

  tag {
    key                 = "team"
    propagate_at_launch = true
    value               = "a"
  }
}

resource "aws_autoscaling_lifecycle_hook" "control-plane-us-east-1c-NTHLifecycleHook-control-plane-us-east-1c-masters-demo-example-com" {
  autoscaling_group_name = aws_autoscaling_group.control-plane-us-east-1c-masters-demo-example-com.name
  default_result         = "CONTINUE"
  heartbeat_timeout      = 300
  lifecycle_transition   = "autoscaling:EC2_INSTANCE_TERMINATING"
  name                   = "control-plane-us-east-1c-NTHLifecycleHook"
}

resource "aws_autoscaling_lifecycle_hook" "nodes-NTHLifecycleHook-nodes-demo-example-com" {
  autoscaling_group_name = aws_autoscaling_group.nodes-demo-example-com.name
  default_result         = "CONTINUE"
  heartbeat_timeout      = 300
  lifecycle_transition   = "autoscaling:EC2_INSTANCE_TERMINATING"
  name                   = "nodes-NTHLifecycleHook"
}

resource "aws_cloudwatch_event_rule" "demo-example-com-ASGLifecycle" {
  depends_on    = [aws_sqs_queue.demo-example-com-nth]
  event_pattern = file("${path.module}/data/aws_cloudwatch_event_rule_demo-example-com-ASGLifecycle_event_pattern")
  name          = "demo.example.com-ASGLifecycle"

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "demo.example.com-ASGLifecycle"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_cloudwatch_event_rule" "demo-example-com-InstanceScheduledChange" {
  depends_on    = [aws_sqs_queue.demo-example-com-nth]
  event_pattern = file("${path.module}/data/aws_cloudwatch_event_rule_demo-example-com-InstanceScheduledChange_event_pattern")
  name          = "demo.example.com-InstanceScheduledChange"

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "demo.example.com-InstanceScheduledChange"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_cloudwatch_event_rule" "demo-example-com-InstanceStateChange" {
  depends_on    = [aws_sqs_queue.demo-example-com-nth]
  event_pattern = file("${path.module}/data/aws_cloudwatch_event_rule_demo-example-com-InstanceStateChange_event_pattern")
  name          = "demo.example.com-InstanceStateChange"

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "demo.example.com-InstanceStateChange"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_cloudwatch_event_rule" "demo-example-com-SpotInterruption" {
  depends_on    = [aws_sqs_queue.demo-example-com-nth]
  event_pattern = file("${path.module}/data/aws_cloudwatch_event_rule_demo-example-com-SpotInterruption_event_pattern")
  name          = "demo.example.com-SpotInterruption"

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "demo.example.com-SpotInterruption"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_cloudwatch_event_target" "demo-example-com-ASGLifecycle-Target" {
  arn       = aws_sqs_queue.demo-example-com-nth.arn
  rule      = aws_cloudwatch_event_rule.demo-example-com-ASGLifecycle.name
  target_id = "1"
}

resource "aws_cloudwatch_event_target" "demo-example-com-InstanceScheduledChange-Target" {
  arn       = aws_sqs_queue.demo-example-com-nth.arn
  rule      = aws_cloudwatch_event_rule.demo-example-com-InstanceScheduledChange.name
  target_id = "1"
}

resource "aws_cloudwatch_event_target" "demo-example-com-InstanceStateChange-Target" {
  arn       = aws_sqs_queue.demo-example-com-nth.arn
  rule      = aws_cloudwatch_event_rule.demo-example-com-InstanceStateChange.name
  target_id = "1"
}

resource "aws_cloudwatch_event_target" "demo-example-com-SpotInterruption-Target" {
  arn       = aws_sqs_queue.demo-example-com-nth.arn
  rule      = aws_cloudwatch_event_rule.demo-example-com-SpotInterruption.name
  target_id = "1"
}

resource "aws_ebs_volume" "c-etcd-events-demo-example-com" {
  availability_zone = "us-east-1c"
  encrypted         = true
  final_snapshot    = true
  iops              = 3000
  size              = 20
  throughput        = 125
  type              = "gp3"

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "c.etcd-events.demo.example.com"
    "k8s.io/etcd/events"                     = "c/c"
    "k8s.io/role/master"                     = "1"
    "kops.k8s.io/instancegroup"              = "control-plane-us-east-1c"
    "kopslite.io/cluster/demo.example.com"   = "c.etcd-events.demo.example.com"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_ebs_volume" "c-etcd-main-demo-example-com" {
  availability_zone = "us-east-1c"
  encrypted         = true
  final_snapshot    = true
  iops              = 3000
  size              = 20
  throughput        = 125
  type              = "gp3"

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "c.etcd-main.demo.example.com"
    "k8s.io/etcd/main"                       = "c/c"
    "k8s.io/role/master"                     = "1"
    "kops.k8s.io/instancegroup"              = "control-plane-us-east-1c"
    "kopslite.io/cluster/demo.example.com"   = "c.etcd-main.demo.example.com"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_iam_instance_profile" "masters-demo-example-com" {
  name = "masters.demo.example.com"
  path = "/kopslite/us-east-1/"
  role = aws_iam_role.masters-demo-example-com.name
}

resource "aws_iam_instance_profile" "nodes-demo-example-com" {
  name = "nodes.demo.example.com"
  path = "/kopslite/us-east-1/"
  role = aws_iam_role.nodes-demo-example-com.name
}

resource "aws_iam_role" "masters-demo-example-com" {
  assume_role_policy = file("${path.module}/data/aws_iam_role_masters-demo-example-com_assume_role_policy")
  name               = "masters.demo.example.com"

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "masters.demo.example.com"
    "kopslite.io/region"                     = "us-east-1"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_iam_role" "nodes-demo-example-com" {
  assume_role_policy = file("${path.module}/data/aws_iam_role_nodes-demo-example-com_assume_role_policy")
  name               = "nodes.demo.example.com"

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "nodes.demo.example.com"
    "kopslite.io/region"                     = "us-east-1"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_iam_role_policy" "masters-demo-example-com" {
  name   = "masters.demo.example.com"
  policy = file("${path.module}/data/aws_iam_role_policy_masters-demo-example-com_policy")
  role   = aws_iam_role.masters-demo-example-com.name
}

resource "aws_iam_role_policy" "nodes-demo-example-com" {
  name   = "nodes.demo.example.com"
  policy = file("${path.module}/data/aws_iam_role_policy_nodes-demo-example-com_policy")
  role   = aws_iam_role.nodes-demo-example-com.name
}

resource "aws_internet_gateway" "demo-example-com" {
  vpc_id = aws_vpc.demo-example-com.id

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "demo.example.com"
    "kopslite.io/cluster/demo.example.com"   = "demo.example.com"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_launch_template" "control-plane-us-east-1c-masters-demo-example-com" {
  image_id      = "ami-00000000000000003"
  instance_type = "t3.medium"
  name          = "control-plane-us-east-1c.masters.demo.example.com"
  user_data     = filebase64("${path.module}/data/aws_launch_template_control-plane-us-east-1c-masters-demo-example-com_user_data")

  block_device_mappings {
    device_name = "/dev/xvda"

    ebs {
      delete_on_termination = true
      encrypted             = true
      iops                  = 3000
      throughput            = 125
      volume_size           = 64
      volume_type           = "gp3"
    }
  }

  iam_instance_profile {
    name = aws_iam_instance_profile.masters-demo-example-com.id
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_put_response_hop_limit = 1
    http_tokens                 = "required"
    instance_metadata_tags      = "disabled"
  }

  network_interfaces {
    associate_public_ip_address = true
    delete_on_termination       = true
    device_index                = 0
    security_groups             = [aws_security_group.masters-demo-example-com.id]
  }

  tag_specifications {
    resource_type = "volume"

    tags = {
      "KubernetesCluster"                      = "demo.example.com"
      "Name"                                   = "control-plane-us-east-1c.masters.demo.example.com"
      "k8s.io/role/master"                     = "1"
      "kops.k8s.io/instancegroup"              = "control-plane-us-east-1c"
      "kubernetes.io/cluster/demo.example.com" = "owned"
      "team"                                   = "a"
    }
  }

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "control-plane-us-east-1c.masters.demo.example.com"
    "k8s.io/role/master"                     = "1"
    "kops.k8s.io/instancegroup"              = "control-plane-us-east-1c"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_launch_template" "nodes-demo-example-com" {
  image_id      = "ami-00000000000000003"
  instance_type = "t3.medium"
  name          = "nodes.demo.example.com"
  user_data     = filebase64("${path.module}/data/aws_launch_template_nodes-demo-example-com_user_data")

  block_device_mappings {
    device_name = "/dev/xvda"

    ebs {
      delete_on_termination = true
      encrypted             = true
      iops                  = 3000
      throughput            = 125
      volume_size           = 128
      volume_type           = "gp3"
    }
  }

  iam_instance_profile {
    name = aws_iam_instance_profile.nodes-demo-example-com.id
  }

  metadata_options {
    http_endpoint               = "enabled"
    http_put_response_hop_limit = 1
    http_tokens                 = "required"
    instance_metadata_tags      = "disabled"
  }

  network_interfaces {
    associate_public_ip_address = true
    delete_on_termination       = true
    device_index                = 0
    security_groups             = [aws_security_group.nodes-demo-example-com.id]
  }

  tag_specifications {
    resource_type = "volume"

    tags = {
      "KubernetesCluster"                      = "demo.example.com"
      "Name"                                   = "nodes.demo.example.com"
      "k8s.io/role/node"                       = "1"
      "kops.k8s.io/instancegroup"              = "nodes"
      "kubernetes.io/cluster/demo.example.com" = "owned"
      "team"                                   = "a"
    }
  }

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "nodes.demo.example.com"
    "k8s.io/role/node"                       = "1"
    "kops.k8s.io/instancegroup"              = "nodes"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_route" "route-0-0-0-0-0" {
  destination_cidr_block = "0.0.0.0/0"
  gateway_id             = aws_internet_gateway.demo-example-com.id
  route_table_id         = aws_route_table.demo-example-com.id
}

resource "aws_route_table" "demo-example-com" {
  vpc_id = aws_vpc.demo-example-com.id

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "demo.example.com"
    "kopslite.io/cluster/demo.example.com"   = "demo.example.com"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "kubernetes.io/kops/role"                = "public"
    "team"                                   = "a"
  }
}

resource "aws_route_table_association" "us-east-1c-demo-example-com" {
  route_table_id = aws_route_table.demo-example-com.id
  subnet_id      = aws_subnet.us-east-1c-demo-example-com.id
}

resource "aws_security_group" "masters-demo-example-com" {
  description = "Security group for masters"
  name        = "masters.demo.example.com"
  vpc_id      = aws_vpc.demo-example-com.id

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "masters.demo.example.com"
    "kopslite.io/cluster/demo.example.com"   = "masters.demo.example.com"
    "kopslite.io/termination-queue"          = "1"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_security_group" "nodes-demo-example-com" {
  description = "Security group for nodes"
  name        = "nodes.demo.example.com"
  vpc_id      = aws_vpc.demo-example-com.id

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "nodes.demo.example.com"
    "kopslite.io/cluster/demo.example.com"   = "nodes.demo.example.com"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_security_group_rule" "masters-demo-example-com-all-from-masters-demo-example-com" {
  from_port                = 0
  protocol                 = "-1"
  security_group_id        = aws_security_group.masters-demo-example-com.id
  source_security_group_id = aws_security_group.masters-demo-example-com.id
  to_port                  = 0
  type                     = "ingress"
}

resource "aws_security_group_rule" "masters-demo-example-com-egress" {
  cidr_blocks       = ["0.0.0.0/0"]
  from_port         = 0
  protocol          = "-1"
  security_group_id = aws_security_group.masters-demo-example-com.id
  to_port           = 0
  type              = "egress"
}

resource "aws_security_group_rule" "masters-demo-example-com-tcp-1-2378-from-nodes-demo-example-com" {
  from_port                = 1
  protocol                 = "tcp"
  security_group_id        = aws_security_group.masters-demo-example-com.id
  source_security_group_id = aws_security_group.nodes-demo-example-com.id
  to_port                  = 2378
  type                     = "ingress"
}

resource "aws_security_group_rule" "masters-demo-example-com-tcp-2384-3995-from-nodes-demo-example-com" {
  from_port                = 2384
  protocol                 = "tcp"
  security_group_id        = aws_security_group.masters-demo-example-com.id
  source_security_group_id = aws_security_group.nodes-demo-example-com.id
  to_port                  = 3995
  type                     = "ingress"
}

resource "aws_security_group_rule" "masters-demo-example-com-tcp-3997-65535-from-nodes-demo-example-com" {
  from_port                = 3997
  protocol                 = "tcp"
  security_group_id        = aws_security_group.masters-demo-example-com.id
  source_security_group_id = aws_security_group.nodes-demo-example-com.id
  to_port                  = 65535
  type                     = "ingress"
}

resource "aws_security_group_rule" "masters-demo-example-com-tcp-443-from-0-0-0-0-0" {
  cidr_blocks       = ["0.0.0.0/0"]
  from_port         = 443
  protocol          = "tcp"
  security_group_id = aws_security_group.masters-demo-example-com.id
  to_port           = 443
  type              = "ingress"
}

resource "aws_security_group_rule" "masters-demo-example-com-udp-1-65535-from-nodes-demo-example-com" {
  from_port                = 1
  protocol                 = "udp"
  security_group_id        = aws_security_group.masters-demo-example-com.id
  source_security_group_id = aws_security_group.nodes-demo-example-com.id
  to_port                  = 65535
  type                     = "ingress"
}

resource "aws_security_group_rule" "nodes-demo-example-com-all-from-masters-demo-example-com" {
  from_port                = 0
  protocol                 = "-1"
  security_group_id        = aws_security_group.nodes-demo-example-com.id
  source_security_group_id = aws_security_group.masters-demo-example-com.id
  to_port                  = 0
  type                     = "ingress"
}

resource "aws_security_group_rule" "nodes-demo-example-com-all-from-nodes-demo-example-com" {
  from_port                = 0
  protocol                 = "-1"
  security_group_id        = aws_security_group.nodes-demo-example-com.id
  source_security_group_id = aws_security_group.nodes-demo-example-com.id
  to_port                  = 0
  type                     = "ingress"
}

resource "aws_security_group_rule" "nodes-demo-example-com-egress" {
  cidr_blocks       = ["0.0.0.0/0"]
  from_port         = 0
  protocol          = "-1"
  security_group_id = aws_security_group.nodes-demo-example-com.id
  to_port           = 0
  type              = "egress"
}

resource "aws_sqs_queue" "demo-example-com-nth" {
  depends_on                = [aws_security_group.masters-demo-example-com]
  message_retention_seconds = 300
  name                      = "demo-example-com-nth"
  policy                    = file("${path.module}/data/aws_sqs_queue_demo-example-com-nth_policy")

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "demo-example-com-nth"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_subnet" "us-east-1c-demo-example-com" {
  availability_zone = "us-east-1c"
  cidr_block        = "172.20.32.0/19"
  vpc_id            = aws_vpc.demo-example-com.id

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "us-east-1c.demo.example.com"
    "SubnetType"                             = "Public"
    "kopslite.io/cluster/demo.example.com"   = "us-east-1c.demo.example.com"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "kubernetes.io/role/elb"                 = "1"
    "team"                                   = "a"
  }
}

resource "aws_vpc" "demo-example-com" {
  cidr_block = "172.20.0.0/16"

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "demo.example.com"
    "kopslite.io/cluster/demo.example.com"   = "demo.example.com"
    "kopslite.io/store"                      = "s3://state/team"
    "kopslite.io/target"                     = "terraform"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_vpc_dhcp_options" "demo-example-com" {
  domain_name         = "ec2.internal"
  domain_name_servers = ["AmazonProvidedDNS"]

  tags = {
    "KubernetesCluster"                      = "demo.example.com"
    "Name"                                   = "demo.example.com"
    "kopslite.io/cluster/demo.example.com"   = "demo.example.com"
    "kubernetes.io/cluster/demo.example.com" = "owned"
    "team"                                   = "a"
  }
}

resource "aws_vpc_dhcp_options_association" "demo-example-com" {
  dhcp_options_id = aws_vpc_dhcp_options.demo-example-com.id
  vpc_id          = aws_vpc.demo-example-com.id
}
