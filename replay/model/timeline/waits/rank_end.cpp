#include "replay/model/timeline/waits/rank_end.h"

#include "tracelib/format/logs/values.h"
#include "tracelib/format/mapping.h"

#include <csignal>
#include <sys/wait.h>

namespace stopline::replay {

namespace {

void addToResult(trace::EventDetails& result, trace::ValueKind kind, std::int32_t low, std::int32_t high) {
    if (kind == trace::ValueKind::FatalRequest) {
        trace::Completion& completion = result.completions.emplace_back();
        completion.request.back = static_cast<std::uint32_t>(low);
        completion.index = static_cast<std::uint32_t>(high);
    } else if (kind == trace::ValueKind::FatalStatus) {
        trace::Status& status = result.completions.empty() ? result.status : result.completions.back().status;
        status.source = low;
        status.tag = high;
    }
}

RankEnd::Kind endKindOf(trace::StopReason reason) {
    switch (reason) {
    case trace::StopReason::MpiError:
        return RankEnd::Kind::MpiError;
    case trace::StopReason::Abort:
        return RankEnd::Kind::Abort;
    default:
        return RankEnd::Kind::ExitWithoutFinalize;
    }
}

std::optional<RankEnd> notedEnd(std::string_view values) {
    RankEnd end;
    for (trace::ValueReader log(reinterpret_cast<const std::byte*>(values.data()), values.size());
         log.kind() != trace::ValueKind::None; log.next()) {
        const auto low = static_cast<std::int32_t>(log.value());
        const auto high = static_cast<std::int32_t>(log.value() >> 32);
        if (log.kind() == trace::ValueKind::FatalCall) {
            trace::EventDetails& result = end.result.emplace();
            result.kind = trace::EventKind::End;
            result.thread = static_cast<std::uint16_t>(low);
            if (high >= 0 && high < static_cast<int>(trace::FunctionId::Count)) {
                result.function = static_cast<trace::FunctionId>(high);
            }
        } else if (log.kind() == trace::ValueKind::Fatal) {
            const auto reason = static_cast<trace::StopReason>(high);
            end.kind = endKindOf(reason);
            end.code = low;
            end.event = EventIndex(log.event());
            if (end.result) {
                end.result->error = static_cast<trace::ErrorClass>(low);
            }
            return end;
        } else if (end.result) {
            addToResult(*end.result, log.kind(), low, high);
        }
    }
    return std::nullopt;
}

bool isCrashSignal(int number) {
    return number == SIGSEGV || number == SIGBUS || number == SIGFPE || number == SIGILL || number == SIGABRT;
}

} // namespace

std::optional<RankEnd> rankEndOf(std::string_view values, int waitStatus, EventIndex lastEvent) {
    const bool exited = waitStatus != -1 && WIFEXITED(waitStatus);
    // An exit handler may still call MPI_Finalize, so such an exit counts only when it is over.
    if (auto noted = notedEnd(values); noted && (noted->kind != RankEnd::Kind::ExitWithoutFinalize ||
                                                 (exited && noted->event == lastEvent))) {
        noted->event = lastEvent;
        return noted;
    }
    if (!exited && (waitStatus == -1 || !isCrashSignal(WTERMSIG(waitStatus)))) {
        return std::nullopt;
    }
    RankEnd end;
    end.kind = exited ? RankEnd::Kind::Exit : RankEnd::Kind::Signal;
    end.code = exited ? WEXITSTATUS(waitStatus) : WTERMSIG(waitStatus);
    end.event = lastEvent;
    return end;
}

} // namespace stopline::replay
