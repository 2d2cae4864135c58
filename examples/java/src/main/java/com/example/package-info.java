/** The application of docs/client.md. */
package com.example;
