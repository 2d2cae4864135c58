/** HTTP: the listener, its checks, requests, responses, routes and templates. It knows no cluster. */
package io.tidemark.cli.console.web;
