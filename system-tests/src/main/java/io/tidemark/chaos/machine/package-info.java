/** Commands that change the machine, and the journal that undoes them however the harness ends. */
package io.tidemark.chaos.machine;
