package io.tidemark.bench.probe;

import java.util.ArrayList;
import java.util.List;

/** The threads of a load that has many clients. What one of them throws fails the window. Used by one thread. */
final class Workers {
    private final Window window;
    private final List<Thread> threads = new ArrayList<>();

    /** One client's work. */
    interface Work {
        void run() throws InterruptedException;
    }

    Workers(Window window) {
        this.window = window;
    }

    void start(Work work) {
        Thread thread = new Thread(
                () -> {
                    try {
                        work.run();
                    } catch (InterruptedException e) {
                        window.fail(e);
                    }
                },
                "probe-client-" + threads.size());
        thread.setUncaughtExceptionHandler((ended, failure) -> window.fail(failure));
        threads.add(thread);
        thread.start();
    }

    void join() throws InterruptedException {
        for (Thread thread : threads) {
            thread.join();
        }
    }
}
