dependencies: [{role: common}]
galaxy_info:
  author: tidemark
  description: A member of the ZooKeeper ensemble
  license: Apache-2.0
  min_ansible_version: "2.14"
  platforms: [{name: Debian}]
