#include "replay/seeker/main/all_questions.h"

#include "gdbmi/source/kept_sources.h"
#include "replay/protocol/digest_protocol.h"
#include "replay/protocol/memory_protocol.h"
#include "replay/seeker/mechanisms/search/stops/breakpoint_search.h"
#include "replay/seeker/mechanisms/search/stops/output_search.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/debug_build/build_run.h"
#include "replay/seeker/questions/dependences/dependence_query.h"
#include "replay/seeker/questions/dispatch/basic_questions.h"
#include "replay/seeker/questions/experiment/inputs/input_queries.h"
#include "replay/seeker/questions/experiment/queries.h"
#include "replay/seeker/questions/experiment/written_type.h"
#include "replay/seeker/questions/growth/growth_queries.h"
#include "replay/seeker/questions/lines/line_questions.h"
#include "replay/seeker/questions/lines/visit_search.h"
#include "replay/seeker/questions/memory/memory_search.h"
#include "replay/seeker/questions/numbers/number_queries.h"
#include "replay/seeker/questions/origins/block_search.h"
#include "replay/seeker/questions/origins/crash_cause.h"
#include "replay/seeker/questions/origins/origin_search.h"
#include "replay/seeker/questions/over_time/state_queries.h"
#include "replay/seeker/questions/path/path_search.h"
#include "replay/seeker/questions/process_state/memory_digest.h"
#include "replay/seeker/questions/process_state/verifier.h"
#include "replay/seeker/questions/registers/last_value_search.h"
#include "replay/seeker/questions/time_steps/call_samples.h"
#include "replay/seeker/questions/time_steps/line_passes.h"

#include <memory>

namespace stopline::seek {

namespace {

/// Adds a function that needs nothing of the query but its request.
template <typename Request>
void addSearch(QuestionTable& table,
               typename Request::Result (*search)(Inquiry&, const HistorySearch&, const Request&)) {
    table.add<Request>([search](const Asked& asked, const Request& request) {
        return search(asked.inquiry, asked.search, request);
    });
}

void addMoves(QuestionTable& table) {
    table.add<StepRequest>(stepBack);
    table.add<LastLineRequest>(findLastLine);
    table.add<LastHitRequest>([](const Asked& asked, const LastHitRequest& request) {
        return findLastHit(asked.inquiry, asked.search, asked.stop(), request.sites);
    });
    addSearch<OutputRequest>(table, findOutput);
    table.add<CheckpointRequest>(takeCheckpoint, Preparation::WithoutLines);
}

void addValues(QuestionTable& table) {
    table.add<EvaluateRequest>(evaluateInReplay);
    table.add<AddressRequest>(translateAddress, Preparation::WithoutLines);
    table.add<CallDataRequest>(readCallData, Preparation::WithoutLines);
    table.add<CallStackRequest>(readCallStack, Preparation::WithoutLines);
    table.addFilling<OriginRequest>(followValue);
    table.addFilling<NanRange>(findNans);
    table.addFilling<PendingSendRequest>(
        [](const Asked& asked, const PendingSendRequest& request, Provenance& result) {
            OriginSearch(asked.inquiry, asked.search, result, request.term, request.compares)
                .followPendingSend(request);
        });
    table.add<BlockRequest>([](const Asked& asked, const BlockRequest& request) {
        return findBlock(asked.inquiry, asked.search, asked.stop(), request);
    });
    table.add<RegisterRequest>([](const Asked& asked, const RegisterRequest& request) {
        return findLastValues(asked.inquiry, asked.search, asked.stop(), request);
    });
    table.add<CrashRequest>([](const Asked& asked, CrashRequest) {
        const Mark stop = asked.stop();
        return findCrashCause(asked.search, ThreadSearch(asked.inquiry, asked.search).inOwnThread(stop));
    });
}

/// The folder for source::setKeptSources().
template <typename Request>
std::string keptSourcesOf(const Request& request) {
    return request.range.keptSources;
}
std::string keptSourcesOf(const ReadingRequest& request) {
    return request.keptSources;
}
std::string keptSourcesOf(const PythonStacksRequest& /*request*/) {
    return {};
}

template <typename Request>
void addScan(QuestionTable& table, const std::shared_ptr<LineQuestions>& lines,
             typename Request::Result (*scan)(const LineInquiry&, const Request&)) {
    table.addAnswering<Request>([lines, scan](const Asked& asked, const Request& request, Answer& answer) {
        answer.result =
            lines->resultOf(asked.inquiry, asked.search, asked.query, [&](const LineInquiry& inquiry) {
                if (const std::string folder = keptSourcesOf(request); !folder.empty()) {
                    source::setKeptSources(folder);
                }
                return boxResult<Request>(scan(inquiry, request));
            });
    });
}

void addScans(QuestionTable& table) {
    const auto lines = std::make_shared<LineQuestions>();
    addScan<VisitRequest>(table, lines, [](const LineInquiry& asked, const VisitRequest& request) {
        return findVisits(asked.inquiry, asked.search, request, asked.stop);
    });
    addScan<CountRequest>(table, lines, countLines);
    addScan<WhyRequest>(table, lines, findReasons);
    addScan<WriteRequest>(table, lines, findWrites);
    addScan<WalkRequest>(table, lines, walkCall);
    addScan<ReadingRequest>(table, lines, readCall);
    addScan<PythonStacksRequest>(table, lines, readPythonStacks);
}

void addTimeSteps(QuestionTable& table) {
    addSearch<SampleRequest>(table, sampleCalls);
    table.add<PassRequest>([](const Asked& asked, const PassRequest& request) {
        if (const std::string folder = keptSourcesOf(request.visits); !folder.empty()) {
            source::setKeptSources(folder);
        }
        return findPasses(asked.inquiry, asked.search, request, asked.query.mark);
    });
}

void addStates(QuestionTable& table) {
    addSearch<states::ReadingsRequest>(table, states::readStates);
    table.add<states::ChangeRequest>([](const Asked& asked, const states::ChangeRequest& request) {
        return states::readChange(asked.inquiry, asked.search, request, [&asked] { return asked.stop(); });
    });
    table.add<states::CurvesRequest>(
        [](const Asked& asked, states::CurvesRequest) {
            return states::readCurves(asked.inquiry, asked.search);
        },
        Preparation::WithoutLines);
}

template <typename Request>
void addPathQuery(QuestionTable& table, const std::shared_ptr<path::PathQueries>& paths) {
    table.add<Request>([paths](const Asked& asked, const Request& request) {
        return paths->answer(asked.inquiry, asked.search, asked.query, request);
    });
}

void addPaths(QuestionTable& table) {
    const auto paths = std::make_shared<path::PathQueries>();
    addPathQuery<FilesRequest>(table, paths);
    addPathQuery<OwnersRequest>(table, paths);
    addPathQuery<CallsRequest>(table, paths);
    addPathQuery<PlaceRequest>(table, paths);
    addPathQuery<StopPlaceRequest>(table, paths);
    addPathQuery<LastThrowRequest>(table, paths);
    addPathQuery<OpenThrowRequest>(table, paths);
    addPathQuery<PathRequest>(table, paths);
    addPathQuery<BranchRequest>(table, paths);
    addPathQuery<CounterpartRequest>(table, paths);
}

experiment::Setup setupOf(const Asked& asked, experiment::Request request = {}) {
    return {.inquiry = asked.inquiry, .search = asked.search, .request = std::move(request)};
}

void addExperiments(QuestionTable& table) {
    using namespace experiment;
    table.add<experiment::Request>([](const Asked& asked, const experiment::Request& request) {
        return runTrial(setupOf(asked, request));
    });
    table.add<SpotRequest>([](const Asked& asked, const SpotRequest& request) {
        return spotAt(setupOf(asked), request.moment);
    });
    table.add<MemoryRequest>([](const Asked& asked, const MemoryRequest& request) {
        return readMemory(setupOf(asked), request.witness);
    });
    table.add<SkippedStoresRequest>([](const Asked& asked, const SkippedStoresRequest& request) {
        return findSkippedStores(
            setupOf(asked, {.change = request.change, .witness = {.moment = request.until}}));
    });
    table.add<NextStoreRequest>([](const Asked& asked, const NextStoreRequest& request) {
        const std::vector<Link> links =
            findNextStore(setupOf(asked, {.change = request.change, .until = request.until}));
        return links.empty() ? std::nullopt : std::optional(links.front());
    });
    table.add<BadStoreRequest>([](const Asked& asked, const BadStoreRequest& request) {
        return findFirstBadStore(setupOf(asked, {.change = request.change, .until = request.function}));
    });
    table.add<LoopRequest>([](const Asked& asked, const LoopRequest& request) {
        return examineLoop(setupOf(asked, {.witness = request.witness, .until = request.until}));
    });
    table.add<PrintedRequest>([](const Asked& asked, const PrintedRequest& request) {
        return findPrintedValue(setupOf(asked, {.change = {.value = request.number},
                                                .witness = {.moment = request.statement},
                                                .until = Address(request.stream)}));
    });
    table.add<FormattedRequest>([](const Asked& asked, const FormattedRequest& request) {
        return findFormattedNumber(setupOf(asked), request);
    });
    table.add<WrittenRequest>([](const Asked& asked, const WrittenRequest& request) {
        return findWrittenElement(setupOf(asked), request);
    });
    table.add<WrittenLine>([](const Asked& asked, const WrittenLine& line) {
        return findWrittenLine(setupOf(asked), line, {});
    });
    table.add<inputs::ReadNumber>([](const Asked& asked, const inputs::ReadNumber& read) {
        return findWriterOfNumber(setupOf(asked), read);
    });
    addSearch<WrittenBytes>(table, findWrittenType);
}

void addInputs(QuestionTable& table) {
    table.add<inputs::Request>([](const Asked& asked, const inputs::Request& request) {
        return inputs::findSourceInTime(setupOf(asked), request);
    });
    table.add<inputs::LocateRequest>([](const Asked& asked, const inputs::LocateRequest& request) {
        return inputs::locateLine(setupOf(asked), request.line);
    });
    table.add<inputs::ContentsRequest>([](const Asked& asked, const inputs::ContentsRequest& request) {
        return inputs::readContents(setupOf(asked), request.path);
    });
    table.add<inputs::LastReadRequest>(
        [](const Asked& asked, inputs::LastReadRequest) { return inputs::findLastRead(setupOf(asked)); });
    table.add<inputs::AllocationRequest>([](const Asked& asked, inputs::AllocationRequest) {
        return inputs::findFailedAllocation(setupOf(asked));
    });
    table.add<inputs::FootprintsRequest>([](const Asked& asked, inputs::FootprintsRequest) {
        return inputs::measureFootprints(setupOf(asked));
    });
    table.add<inputs::KeptBlocksRequest>(
        [](const Asked& asked, inputs::KeptBlocksRequest) { return inputs::findKeptBlocks(setupOf(asked)); });
}

void addNumbers(QuestionTable& table) {
    addSearch<dependences::Request>(table, dependences::findGraph);
    addSearch<dependences::BytesRequest>(table, dependences::readBytes);
    addSearch<dependences::ZeroFactorRequest>(table, dependences::testZeroFactor);
    addSearch<numbers::SummaryRequest>(table, numbers::summariseNumbers);
    addSearch<numbers::RootRequest>(table, numbers::findRoot);
    addSearch<numbers::CounterpartsRequest>(table, numbers::findCounterparts);
    addSearch<numbers::StoresRequest>(table, numbers::countStores);
    addSearch<growth::ArraysRequest>(table, growth::findArrays);
    addSearch<growth::SurveyRequest>(table, growth::takeSurvey);
    addSearch<growth::ElementRequest>(table, growth::findElement);
}

/// The handler takes an Asked and the request, and returns the whole Answer.
template <typename Request, typename Handler>
void addUnprepared(QuestionTable& table, Handler handler) {
    table.addAnswering<Request>(
        [handler = std::move(handler)](const Asked& asked, const Request& request, Answer& answer) {
            answer = handler(asked, request);
        },
        Preparation::None);
}

void addChecks(QuestionTable& table, const std::shared_ptr<debug_build::BuildRun>& run) {
    addUnprepared<debug_build::Request>(
        table, [run](const Asked&, const debug_build::Request& request) { return run->replay(request); });
    addUnprepared<debug_build::CompareRequest>(
        table, [run](const Asked&, debug_build::CompareRequest) { return run->compareBuilds(); });
    addUnprepared<memory::Request>(table, [](const Asked& asked, const memory::Request& request) {
        return memory::searchMemory(asked.inquiry, asked.search, asked.query, request);
    });
    addUnprepared<memory::PlaceRequest>(table, [](const Asked& asked, const memory::PlaceRequest& request) {
        return memory::findProblemAgain(asked.inquiry, asked.search, asked.query, request);
    });
    addUnprepared<verify::Request>(table, [](const Asked& asked, const verify::Request& request) {
        return verify::Verifier(asked.inquiry, asked.search, asked.query, request).answer();
    });
    table.add<verify::DigestOrder>(
        [](const Asked& asked, const verify::DigestOrder& order) {
            return verify::takeDigest(asked.inquiry, order);
        },
        Preparation::None);
}

} // namespace

QuestionTable allQuestions(Inquiry& inquiry, const HistorySearch& search) {
    QuestionTable table;
    addMoves(table);
    addValues(table);
    addScans(table);
    addTimeSteps(table);
    addStates(table);
    addPaths(table);
    addExperiments(table);
    addInputs(table);
    addNumbers(table);
    addChecks(table, std::make_shared<debug_build::BuildRun>(inquiry, search.replays(), search.image()));
    return table;
}

} // namespace stopline::seek
