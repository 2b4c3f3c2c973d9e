#include "tracelib/preload/features/python/conditions.h"

#include "tracelib/format/logs/data_log.h"
#include "tracelib/preload/features/python/raised_exception.h"
#include "tracelib/preload/features/python/rank_copy.h"
#include "tracelib/preload/features/python/script_start.h"

#include <cstdio>
#include <utility>

namespace stopline::preload {

namespace {

constexpr const char* kConditionScript =
#include "python_conditions.inc"
    ;

PythonObject variableOfFrame(PythonObject, const PythonObject* arguments, ssize_t) {
    PythonObject value = FrameReader::variableOf(arguments[0], std::size_t(python.integer(arguments[1])));
    return value != nullptr ? python.build("(O)", value) : python.build("()");
}

/// The interpreter runs the program's signal handlers in any Python code, so also in ours. Their exception
/// is kept, and is raised in the program when this object has ended.
class HandlerException {
  public:
    HandlerException() = default;
    ~HandlerException() {
        if (m_kept) {
            python.addPendingCall(raise, nullptr);
        }
    }
    HandlerException(const HandlerException&) = delete;
    HandlerException& operator=(const HandlerException&) = delete;

    /// Repeats the call while a handler interrupts it. Null if it fails for another reason.
    template <typename Function>
    PythonObject call(const Function& function) {
        PythonObject result = function();
        while (result == nullptr && keep()) {
            result = function();
        }
        return result;
    }

  private:
    bool keep() {
        PythonObject error[3] = {};
        python.fetchError(&error[0], &error[1], &error[2]);
        bool ofProgram = error[0] == *python.keyboardInterrupt;
        forEachTracedCode(error[2], [&ofProgram](PythonObject code) {
            char file[8];
            FrameReader::fileOf(code, file);
            ofProgram = ofProgram || file[0] != '<';
        });
        ofProgram = ofProgram && isScriptDebugged();
        for (int i = 0; i < 3; ++i) {
            python.release(ofProgram ? std::exchange(s_error[i], error[i]) : error[i]);
        }
        m_kept = m_kept || ofProgram;
        return ofProgram;
    }

    static int raise(void*) {
        if (s_error[0] == nullptr || !isScriptDebugged()) {
            return 0;
        }
        python.restoreError(std::exchange(s_error[0], nullptr), std::exchange(s_error[1], nullptr),
                            std::exchange(s_error[2], nullptr));
        return -1;
    }

    static inline constinit PythonObject s_error[3] = {}; ///< guarded by the interpreter's lock
    bool m_kept = false;
};

} // namespace

PythonObject runPythonScript(const char* source, const char* name, PythonObject value) {
    constexpr int kFileInput = 257;
    PythonObject names = value != nullptr ? python.build("{sO}", name, value) : python.build("{}");
    PythonObject result = names != nullptr ? python.run(source, kFileInput, names, names, nullptr) : nullptr;
    python.release(result);
    return result != nullptr ? names : nullptr;
}

void copyPythonText(PythonObject text, std::span<char> out, const char* otherwise) {
    const char* utf8 = text != nullptr ? python.utf8(text, nullptr) : nullptr;
    std::snprintf(out.data(), out.size(), "%s", utf8 != nullptr ? utf8 : otherwise);
}

PythonObject PythonConditions::function(const char* name) {
    if (m_script == nullptr) {
        static constinit PythonMethod reader{"variable_of", variableOfFrame};
        m_script = runPythonScript(kConditionScript, reader.name,
                                   python.layout.minor < 13 ? python.newFunction(&reader, nullptr, nullptr)
                                                            : python.none);
    }
    return m_script != nullptr ? python.item(m_script, name) : nullptr;
}

void PythonConditions::decide(trace::PythonRule& rule) {
    using Outcome = trace::PythonRule::Outcome;
    const PythonScope scope;
    const CollectorPause pause;
    HandlerException handlers;
    const auto evaluate = [&](bool inCopy, std::span<char> out) {
        PythonObject answer = handlers.call([&] {
            return python.call(function("decide"), "Ossi", python.currentFrame(), rule.condition,
                               rule.message, int(inCopy));
        });
        copyPythonText(answer, out, "2The evaluation was interrupted.");
        python.release(answer);
        return 0;
    };
    char answer[trace::PythonRule::kTextBytes];
    evaluate(false, answer);
    const bool answered =
        answer[0] != '?' || runInCopy([&](std::span<char> out) { return evaluate(true, out); }, answer);
    if (!answered || answer[0] == '2') {
        rule.outcome = Outcome::Failed;
    } else if (answer[0] == '1') {
        rule.outcome = Outcome::Hit;
    } else {
        rule.outcome = Outcome::None;
    }
    std::snprintf(rule.text, sizeof rule.text, "%s", answer + (answered ? 1 : 0));
}

std::uint64_t PythonConditions::fingerprint() {
    const PythonScope scope;
    const CollectorPause pause;
    HandlerException handlers;
    PythonObject numbers =
        handlers.call([this] { return python.call(function("numbers"), "O", python.currentFrame()); });
    const char* text = numbers != nullptr ? python.utf8(numbers, nullptr) : nullptr;
    const std::uint64_t hash = text != nullptr ? trace::chainHash(1, text, std::strlen(text)) : 0;
    python.release(numbers);
    return hash;
}

} // namespace stopline::preload
