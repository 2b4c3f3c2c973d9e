#include "replay/seeker/questions/over_time/state_reader.h"

#include "replay/seeker/mechanisms/expression/derived_counters.h"
#include "replay/seeker/mechanisms/expression/reductions.h"
#include "replay/seeker/questions/lines/visit_list.h"
#include "replay/seeker/questions/over_time/python_operands.h"
#include "replay/seeker/questions/time_steps/frame_integers.h"
#include "tracelib/format/installed_copies.h"

#include <algorithm>
#include <cstring>
#include <filesystem>
#include <ranges>

namespace stopline::states {

namespace {

using expression::Term;

/// The search for a missing debug file takes longer than all the rest.
bool mayHaveOwnLines(const std::string& file) {
    return !file.empty() && !file.starts_with("/usr/lib") && !file.starts_with("/lib") &&
           file.find(kInstalledCopiesFolder) == std::string::npos &&
           file.find("/libstopline-") == std::string::npos;
}

/// Calls `use` for the frame of the time loop, its callers, and then its callees, until one knows all names.
/// Without that loop it begins with the outermost frame.
template <typename Frame, typename HasLoop, typename Use>
auto inFrameWithNames(const std::vector<Frame>& frames, const HasLoop& hasLoop, const Use& use) {
    std::vector<const Frame*> order;
    std::ranges::transform(frames, std::back_inserter(order), [](const Frame& one) { return &one; });
    if (const auto loop = std::ranges::find_if(order, [&](const Frame* one) { return hasLoop(*one); });
        loop != order.end()) {
        std::reverse(order.begin(), loop + 1);
    }
    std::string unknown;
    for (const Frame* frame : order) {
        try {
            return use(*frame);
        } catch (const expression::UnknownName& name) {
            unknown = unknown.empty() ? name.what() : unknown;
        }
    }
    throw expression::Unsupported(unknown.empty() ? "no frame with source lines is on the stack" : unknown);
}

OverRanks overRanksOf(const expression::RankFormula::Operand& operand) {
    using enum expression::Reduction::Kind;
    if (!operand.overRanks) {
        return OverRanks::No;
    }
    if (*operand.overRanks == Min || *operand.overRanks == Max) {
        return *operand.overRanks == Min ? OverRanks::Min : OverRanks::Max;
    }
    return OverRanks::Sum;
}

seek::VisitValue valueOrReason(const Term& term, const expression::ThreadView& view) try {
    return seek::visitValueOf(term(view));
} catch (const expression::NoValue& reason) {
    return {.kind = seek::VisitValue::Kind::Missing, .text = reason.what()};
}

/// `hides` tells whether the program has a name.
template <typename Hides>
expression::RankFormula splitExpression(const std::string& text, expression::Dialect dialect,
                                        const Hides& hides, Formula& formula) {
    std::set<std::string> hidden = expression::namesOverRanks();
    std::erase_if(hidden, std::not_fn(hides));
    formula = {.dialect = std::uint8_t(dialect), .hidden = {hidden.begin(), hidden.end()}};
    return expression::splitAtRanks(expression::parse(text, dialect), hidden);
}

void visitAsDoubles(const expression::Elements& elements, const expression::ThreadView& view,
                    Term::Order order, const StateReader::ValueVisitor& visit) {
    const Term real = elements.value.convertedTo({.kind = expression::NumberType::Kind::Real});
    real.forEachElement(view, elements.extents, order, [&visit](std::span<const std::uint64_t> bits) {
        std::vector<double> values(bits.size());
        std::memcpy(values.data(), bits.data(), bits.size_bytes());
        visit(std::move(values));
    });
}

/// Reads the Python frames of a rank at one moment.
class PythonState {
  public:
    PythonState(verify::ReadableMemory& memory, const trace::PythonLayout& layout, const Question& question)
        : m_memory(memory), m_layout(layout), m_question(question), m_frames(pythonFramesIn(memory, layout)) {
    }

    void read(Reading& reading) const {
        readIntegers(reading);
        if (m_question.expression.empty()) {
            return;
        }
        reading.operands = inFrame([&](PythonOperands& names) {
            const auto hides = [&names](const std::string& name) { return names.hides(name); };
            const expression::RankFormula split =
                splitExpression(m_question.expression, expression::Dialect::Python, hides, reading.formula);
            std::vector<Operand> operands;
            for (const expression::RankFormula::Operand& operand : split.operands) {
                const Term term = names.compile(operand.syntax);
                operands.push_back(
                    {.overRanks = overRanksOf(operand), .value = valueOrReason(term, names.view())});
            }
            return operands;
        });
    }

    [[nodiscard]] ElementsRead readElements(const StateReader::ValueVisitor& visit) const {
        return inFrame([&](PythonOperands& names) {
            const expression::Elements elements =
                names.compileElements(expression::parse(m_question.expression, expression::Dialect::Python));
            visitAsDoubles(elements, names.view(), Term::Order::LastFastest, visit);
            return ElementsRead{.isPython = true, .origins = names.origins()};
        });
    }

  private:
    template <typename Use>
    std::invoke_result_t<Use, PythonOperands&> inFrame(const Use& use) const {
        if (m_question.function.empty() && !m_question.expression.empty()) {
            refuseAmbiguousNames(expression::parse(m_question.expression, expression::Dialect::Python));
        }
        const auto hasLoop = [this](const PythonFrameAt& frame) {
            return frame.function == m_question.function;
        };
        return inFrameWithNames(m_frames, hasLoop, [&](const PythonFrameAt& frame) {
            PythonOperands names(m_memory, m_layout, frame.address);
            return use(names);
        });
    }

    /// Without the time loop, nothing tells which function's variable is meant.
    void refuseAmbiguousNames(const expression::Syntax& syntax) const {
        for (const expression::Syntax& operand : syntax.operands) {
            refuseAmbiguousNames(operand);
        }
        if (syntax.kind != expression::Syntax::Kind::Name) {
            return;
        }
        std::set<seek::Address> objects;
        for (const PythonFrameAt& frame : m_frames) {
            if (const auto object = PythonOperands(m_memory, m_layout, frame.address).variable(syntax.text)) {
                objects.insert(*object);
            }
        }
        if (objects.size() > 1) {
            throw expression::Unsupported("several functions have a variable `" + syntax.text +
                                          "`; after `time-steps`, it means that of the time loop");
        }
    }

    void readIntegers(Reading& reading) const {
        for (const std::string& text : m_question.integers) {
            try {
                const auto read = [&text](PythonOperands& names) {
                    return valueOrReason(names.compile(expression::parse(text, expression::Dialect::Python)),
                                         names.view());
                };
                reading.integers.push_back({.name = text, .value = inFrame(read)});
            } catch (const std::runtime_error&) { // the integer stays unknown
                continue;
            }
        }
    }

    verify::ReadableMemory& m_memory;
    trace::PythonLayout m_layout;
    const Question& m_question;
    std::vector<PythonFrameAt> m_frames;
};

expression::ThreadView viewOfFrame(const StoppedRank& rank, const debuginfo::FrameState& frame) {
    const auto noVector = [](unsigned) -> std::string { throw expression::NoValue("optimised out"); };
    return {.registers = frame.registers,
            .vectorRegister = rank.vectorRegister ? rank.vectorRegister : noVector,
            .read = [&rank](seek::Address address, std::uint64_t size) {
                return rank.memory.read(address, size);
            }};
}

} // namespace

const seek::SourceStack& StateReader::sourceFramesAt(seek::Address code) {
    const auto [known, isNew] = m_sourceFrames.try_emplace(code);
    const std::string file = isNew ? m_files.fileAt(code) : std::string();
    if (!mayHaveOwnLines(file) || m_files.withDebugInformation(file) == nullptr) {
        return known->second;
    }
    const auto add = [&frames = known->second](const debuginfo::CodeLine& one) {
        if (one.line != 0 && one.file.find("/include/c++/") == std::string::npos) {
            frames.push_back({.file = std::filesystem::path(one.file).lexically_normal(),
                              .line = one.line,
                              .function = one.function});
        }
    };
    const debuginfo::CodeLine line = m_files.lineAt(code).value_or(debuginfo::CodeLine());
    std::ranges::for_each(std::views::reverse(line.callers), add);
    add(line);
    return known->second;
}

std::vector<StateReader::Frame> StateReader::framesOf(const StoppedRank& rank) {
    constexpr std::size_t kMostFrames = 256;
    if (rank.registers.empty() || m_question.loop.file.ends_with(".py")) {
        return {};
    }
    const debuginfo::ThreadState thread{
        .registers = rank.registers, .readWord = [&rank](seek::Address at) { return rank.memory.word(at); }};
    const std::vector<debuginfo::FrameState> states = m_files.frameStates(thread, kMostFrames);
    std::vector<Frame> frames;
    for (const debuginfo::FrameState& state : std::views::reverse(states)) {
        for (const seek::SourceFrame& source : sourceFramesAt(state.code)) {
            frames.push_back(
                {.state = state, .source = source, .hasAllRegisters = &state == &states.front()});
        }
    }
    return frames;
}

/// After the loop's exit, its function still has the names.
bool StateReader::hasLoop(const Frame& frame) const {
    return m_question.loop.holds(frame.source.file, frame.source.line) ||
           (frame.source.file == m_question.loop.file && frame.source.function == m_question.function);
}

expression::Scope StateReader::scopeOf(const Frame& frame) {
    const std::optional<expression::Scope> found =
        seek::scopeOfCaller(m_files, frame.state.code, frame.source);
    if (!found) {
        throw expression::UnknownName(frame.source.function + " has no variables; compile with -g");
    }
    expression::Scope scope = expression::withDerivedCounters(*found);
    scope.point.asGdb = false;
    return scope;
}

const StateReader::Compiled& StateReader::compiledFor(const Frame& frame) {
    const auto [known, isNew] = m_compiled.try_emplace({frame.state.code, frame.source});
    Compiled& compiled = known->second;
    try {
        if (isNew) {
            const expression::Scope scope = scopeOf(frame);
            const auto hides = [&scope](const std::string& name) { return scope.hidesReduction(name); };
            const expression::RankFormula split =
                splitExpression(m_question.expression, scope.dialect(), hides, compiled.formula);
            for (const expression::RankFormula::Operand& operand : split.operands) {
                const Term term = expression::compile(operand.syntax, scope);
                const bool isKept = frame.hasAllRegisters || seek::survivesCalls(term);
                compiled.operands.emplace_back(overRanksOf(operand), isKept ? term : Term::optimisedOut());
            }
        }
    } catch (const expression::Unsupported&) {
        compiled.refusal = std::current_exception();
    }
    if (compiled.refusal) {
        std::rethrow_exception(compiled.refusal);
    }
    return compiled;
}

void StateReader::readIntegers(const StoppedRank& rank, const Frame& frame, Reading& reading) {
    const auto [terms, isNew] = m_integers.try_emplace({frame.state.code, frame.source});
    if (isNew && !m_question.integers.empty()) {
        terms->second = seek::integersOfFrame(m_files, frame.state.code, frame.source, m_question.integers);
    }
    for (const auto& [text, term] : terms->second) {
        reading.integers.push_back(
            {.name = text, .value = valueOrReason(term, viewOfFrame(rank, frame.state))});
    }
}

void StateReader::readCompiled(const StoppedRank& rank, const std::vector<Frame>& frames, Reading& reading) {
    const auto inLoop = std::ranges::find_if(frames, [this](const Frame& frame) {
        return m_question.loop.holds(frame.source.file, frame.source.line);
    });
    if (inLoop != frames.end()) {
        readIntegers(rank, *inLoop, reading);
    }
    if (m_question.expression.empty()) {
        std::ranges::transform(frames, std::back_inserter(reading.stack), &Frame::source);
        return;
    }
    inFrameWithNames(frames, std::bind_front(&StateReader::hasLoop, this), [&](const Frame& frame) {
        const Compiled& compiled = compiledFor(frame);
        reading.formula = compiled.formula;
        for (const auto& [overRanks, term] : compiled.operands) {
            reading.operands.push_back(
                {.overRanks = overRanks, .value = valueOrReason(term, viewOfFrame(rank, frame.state))});
        }
    });
}

Reading StateReader::read(const StoppedRank& rank) {
    Reading reading;
    try {
        const std::vector<Frame> frames = framesOf(rank);
        const std::optional<trace::PythonLayout> python = pythonLayoutIn(rank.memory);
        if (python && std::ranges::none_of(frames, std::bind_front(&StateReader::hasLoop, this))) {
            PythonState(rank.memory, *python, m_question).read(reading);
        } else if (rank.registers.empty()) {
            reading.problem = "the image was written by an older Stopline";
        } else {
            readCompiled(rank, frames, reading);
        }
    } catch (const expression::Unsupported& reason) {
        reading.problem = reason.what();
        reading.isRefused = true;
    } catch (const expression::NoValue& reason) {
        reading.problem = reason.what();
    }
    return reading;
}

ElementsRead StateReader::readElements(const StoppedRank& rank, const ValueVisitor& visit) {
    const std::vector<Frame> frames = framesOf(rank);
    const auto isOfLoop = std::bind_front(&StateReader::hasLoop, this);
    if (const auto python = pythonLayoutIn(rank.memory); python && std::ranges::none_of(frames, isOfLoop)) {
        return PythonState(rank.memory, *python, m_question).readElements(visit);
    }
    return inFrameWithNames(frames, isOfLoop, [&](const Frame& frame) {
        const expression::Scope scope = scopeOf(frame);
        const expression::Elements elements =
            expression::compileElements(expression::parse(m_question.expression, scope.dialect()), scope);
        if (!frame.hasAllRegisters && !(seek::survivesCalls(elements.value) &&
                                        std::ranges::all_of(elements.extents, seek::survivesCalls))) {
            throw expression::NoValue("optimised out");
        }
        visitAsDoubles(elements, viewOfFrame(rank, frame.state), expression::orderOfElements(scope), visit);
        return ElementsRead();
    });
}

} // namespace stopline::states
