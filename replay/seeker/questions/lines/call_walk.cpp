#include "replay/seeker/mechanisms/scan/intervals.h"
#include "replay/seeker/mechanisms/scan/translated_replay.h"
#include "replay/seeker/mechanisms/search/stops/python_search.h"
#include "replay/seeker/mechanisms/search/stops/stop_resolver.h"
#include "replay/seeker/mechanisms/search/stops/thread_search.h"
#include "replay/seeker/questions/lines/call_reader.h"
#include "replay/seeker/questions/lines/line_questions.h"
#include "replay/seeker/questions/lines/source_index.h"
#include "replay/seeker/questions/python/python_calls.h"

namespace stopline::seek {

namespace {

constexpr const char* kWalkAdvice = "; check that the code was compiled with -g";

class CallWalk {
  public:
    CallWalk(const LineInquiry& asked, const WalkRequest& request)
        : m_asked(asked), m_request(request), m_image(asked.search.image()),
          m_index(m_image, asked.checkpoint(), asked.inquiry.tick), m_reader(m_image, asked.checkpoint()) {}

    WalkedCall ofShownPlace() {
        const HistorySearch& search = m_asked.search;
        const Mark end = ThreadSearch(m_asked.inquiry, search)
                             .inOwnThread(resolveStop(m_asked.inquiry, search, m_asked.stop));
        const Stack stack = search.at(end).stack;
        if (const PythonSearch python(search); python.covers(stack) || python.isLine(stack.front().pc)) {
            return PythonCalls(m_asked.inquiry, search)
                .walkCurrent(scan::windowOf(m_asked.inquiry, search, {}, end));
        }
        const StackFrame* frame = authorFrame(stack);
        if (frame == nullptr) {
            throw SearchError(std::string("is in no compiled function with source lines") + kWalkAdvice);
        }
        m_reader.listStatements(m_index.statementsBeside(frame->code));
        const Address entry =
            frame->function->hotPart != 0 ? frame->function->hotPart : frame->function->begin;
        const auto entered = search.last(end, search.inFrame(*frame, {entry}));
        if (!entered) {
            throw search.nothingFound("start of this call");
        }
        const Function& function = *m_image.functionAt(entry);
        addFunction(function);
        m_reader.requireFrame(frame->cfa - sizeof(Address));
        return replay({entered->hit.position, end}, function.name());
    }

    WalkedCall byNumber() {
        if (PythonSearch(m_asked.search).present() && m_index.functionsNamed(m_request.function).empty()) {
            return PythonCalls(m_asked.inquiry, m_asked.search)
                .walkByNumber(m_asked.window(m_request.range), m_request);
        }
        const std::set<Address> entries = findEntries();
        const auto callsIn = [&entries](const scan::CodeCounts& counts) {
            std::uint64_t sum = 0;
            for (const Address entry : entries) {
                sum += counts.at(entry);
            }
            return sum;
        };
        const RangeCounts counts = m_asked.count(m_request.range);
        const std::uint64_t calls = callsIn(counts.code);
        const std::uint64_t number = m_request.number != 0 ? m_request.number : calls;
        if (number == 0 || number > calls) {
            throw SearchError(
                "has made " + std::to_string(calls) + " calls of " + m_request.function +
                (m_reader.result().isBlurred ? ", apart from inlined ones; a debug build has them all" : ""));
        }
        std::uint64_t earlier = number - 1;
        auto interval = counts.intervals.begin();
        for (; earlier >= callsIn((*interval)->code); ++interval) {
            earlier -= callsIn((*interval)->code);
        }
        m_reader.skipEntries(earlier);
        WalkedCall call =
            replay({(*interval)->window.from, counts.intervals.back()->window.to}, m_request.function);
        call.number = number;
        call.calls = calls;
        return call;
    }

  private:
    std::set<Address> findEntries() {
        const std::vector<SourceIndex::Definition> definitions = m_index.functionsNamed(m_request.function);
        if (definitions.empty()) {
            throw SearchError("has no compiled function `" + m_request.function + "`" + kWalkAdvice);
        }
        std::set<Address> entries;
        for (const SourceIndex::Definition& one : definitions) {
            entries.insert(one.entries.begin(), one.entries.end());
        }
        if (entries.empty()) {
            throw SearchError("has " + m_request.function +
                              " only inlined into its callers; use `values`, or a debug build");
        }
        for (const Address entry : entries) {
            addFunction(*m_image.functionAt(entry));
        }
        return entries;
    }

    void addFunction(const Function& function) {
        m_reader.addFunction(function);
        for (const Function* other : m_index.functionsWith({*function.rows.front().file, 1, INT_MAX})) {
            if (other->hotPart == function.begin) {
                m_reader.addFunction(*other);
            } else if (other->symbol.starts_with(function.symbol + "._omp_fn") ||
                       other->symbol.starts_with(function.symbol + ".omp_outlined")) {
                m_asked.inquiry.doubts.insert("has parallel regions in this function, whose lines are not "
                                              "listed; use `counts` and `values`");
            }
        }
    }

    WalkedCall replay(const Window& whole, const std::string& name) {
        Replays& replays = m_asked.search.replays();
        for (const Window& window : scan::intervalsOf(m_asked.inquiry, replays, whole)) {
            if (!scan::TranslatedReplay(m_asked.inquiry, replays, window, m_reader).runTo(window.to)) {
                break;
            }
        }
        WalkedCall call = m_reader.result();
        call.function = name;
        return call;
    }

    const LineInquiry& m_asked;
    const WalkRequest& m_request;
    ProgramImage& m_image;
    SourceIndex m_index;
    CallReader m_reader;
};

} // namespace

WalkedCall walkCall(const LineInquiry& asked, const WalkRequest& request) {
    CallWalk walk(asked, request);
    return request.function.empty() ? walk.ofShownPlace() : walk.byNumber();
}

} // namespace stopline::seek
