#include "tracelib/preload/features/python/assignment.h"

#include "tracelib/preload/base/library_heap.h"
#include "tracelib/preload/base/own_lookup.h"
#include "tracelib/preload/features/python/conditions.h"
#include "tracelib/preload/features/python/rank_copy.h"
#include "tracelib/preload/rank/process/rank.h"

#include <cstdio>
#include <dlfcn.h>
#include <string_view>

namespace stopline::preload {

namespace {

/// Before Python 3.13, a function's f_locals is only a snapshot of its variables.
PythonObject storeLocals(PythonObject, const PythonObject* arguments, ssize_t) {
    using Store = void (*)(PythonObject frame, int clear);
    reinterpret_cast<Store>(ownSymbol(RTLD_DEFAULT, "PyFrame_LocalsToFast"))(arguments[0], 0);
    return python.retained(python.none);
}

/// True if the script has made its assignment.
bool runAssigningScript(const char* script, std::span<char> reply) {
    static constinit PythonMethod store{"store_locals", storeLocals};
    PythonObject names = runPythonScript(script, store.name, python.newFunction(&store, nullptr, nullptr));
    copyPythonText(names != nullptr ? python.item(names, "reply") : nullptr, reply, "");
    python.release(names);
    return std::string_view(reply.data()).starts_with("('',");
}

} // namespace

bool isPythonAssignment(const char* script) {
    return std::string_view(script).starts_with("# assignment\n");
}

bool runPythonAssignment(std::span<char> script) {
    const auto answer = [script](bool isReply, const char* text) {
        std::snprintf(script.data(), script.size(), "%s", text);
        return isReply;
    };
    if (rank.replays()) {
        return answer(false,
                      "Python variables can be assigned only in the live job. `present` returns to it.");
    }
    // The copy's text is a letter for the outcome, and the script's reply.
    constexpr char kSucceeds = 's';
    constexpr char kFails = 'f';
    constexpr char kBlocks = 'b';
    const auto rehearse = [script](std::span<char> text) {
        const bool made = runAssigningScript(script.data(), text.subspan(1));
        if (!made) {
            text[0] = kFails;
        } else if (hasCopyAwaitedThread()) {
            text[0] = kBlocks;
        } else {
            text[0] = kSucceeds;
        }
        return 0;
    };
    char rehearsal[4096];
    if (!runInCopy(rehearse, rehearsal)) {
        return answer(false, rehearsal);
    }
    if (rehearsal[0] == kFails) {
        return answer(true, rehearsal + 1);
    }
    if (rehearsal[0] == kBlocks) {
        return answer(false, "Another thread waits for the interpreter, so the assignment would block. "
                             "Assign at a line where the other threads are idle.");
    }
    const LibraryScope library;
    const PythonScope scope;
    runAssigningScript(script.data(), script);
    return true;
}

} // namespace stopline::preload
