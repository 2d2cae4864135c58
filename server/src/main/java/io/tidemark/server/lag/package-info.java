/** How far consumer groups are behind: measured by the partitions' leaders, collected by the groups' coordinator. */
package io.tidemark.server.lag;
