#include "replay/debugger/chains/pickle_reader.h"

#include <cstring>
#include <unordered_map>

namespace stopline::replay {

namespace {

/// The stack machine that Python's module pickletools describes.
class PickleMachine {
  public:
    struct Invalid {};

    explicit PickleMachine(std::string_view bytes) : m_rest(bytes) {}

    Pickles run() {
        constexpr int kMostInstructions = 500'000;
        for (int count = 0; !m_rest.empty() || m_open; ++count) {
            const char opcode = take(1).front();
            require(count < kMostInstructions && (opcode == '\x80') != m_open);
            if (!pushValue(opcode) && !combine(opcode)) {
                control(opcode);
            }
        }
        return std::move(m_result);
    }

  private:
    using Kind = PickledObject::Kind;
    using Items = std::vector<std::size_t>;

    static void require(bool holds) {
        if (!holds) {
            throw Invalid();
        }
    }

    std::string_view take(std::uint64_t count) {
        require(count <= m_rest.size());
        const std::string_view taken = m_rest.substr(0, count);
        m_rest.remove_prefix(count);
        return taken;
    }
    std::uint64_t number(std::size_t bytes) {
        std::uint64_t value = 0;
        std::memcpy(&value, take(bytes).data(), bytes);
        return value;
    }
    std::string_view line() {
        const std::string_view text = take(m_rest.find('\n'));
        take(1);
        return text;
    }

    bool push(Kind kind, std::string_view data = {}, Items items = {}) {
        m_stack.push_back(m_result.objects.size());
        m_result.objects.push_back({kind, data, std::move(items)});
        return true;
    }
    Items pop(std::size_t count) {
        require(count <= m_stack.size());
        Items items(m_stack.end() - std::ptrdiff_t(count), m_stack.end());
        m_stack.resize(m_stack.size() - count);
        return items;
    }
    Items popToMark() {
        require(!m_marks.empty());
        const std::size_t mark = m_marks.back();
        m_marks.pop_back();
        return pop(m_stack.size() - mark);
    }
    [[nodiscard]] std::size_t top() const {
        require(!m_stack.empty());
        return m_stack.back();
    }
    bool append(const Items& items) {
        PickledObject& whole = m_result.objects[top()];
        require(whole.kind >= Kind::List);
        whole.items.insert(whole.items.end(), items.begin(), items.end());
        return true;
    }
    /// An instance gets its entries as a dictionary.
    bool addEntries(Items entries) {
        if (m_result.objects[top()].kind == Kind::Dictionary) {
            return append(entries);
        }
        push(Kind::Dictionary, {}, std::move(entries));
        return append(pop(1));
    }

    // clang-format off
    bool pushValue(char opcode) {
        switch (opcode) {
        case 'N':    return push(Kind::Word, "None");
        case '\x88': return push(Kind::Word, "True");
        case '\x89': return push(Kind::Word, "False");
        case '\x97': return push(Kind::Word, "<buffer in another message>");
        case 'K':    return push(Kind::Unsigned, take(1));
        case 'M':    return push(Kind::Unsigned, take(2));
        case 'J':    return push(Kind::Signed, take(4));
        case '\x8a': return push(Kind::Signed, take(number(1)));
        case '\x8b': return push(Kind::Signed, take(number(4)));
        case 'G':    return push(Kind::Real, take(8));
        case '\x8c': return push(Kind::Text, take(number(1)));
        case 'X':    return push(Kind::Text, take(number(4)));
        case '\x8d': return push(Kind::Text, take(number(8)));
        case 'C':    return push(Kind::Bytes, take(number(1)));
        case 'B':    return push(Kind::Bytes, take(number(4)));
        case '\x8e':
        case '\x96': return push(Kind::Bytes, take(number(8)));
        case ']':    return push(Kind::List);
        case ')':    return push(Kind::Tuple);
        case '}':    return push(Kind::Dictionary);
        case '\x8f': return push(Kind::Set);
        default:     return false;
        }
    }

    bool combine(char opcode) {
        switch (opcode) {
        case '\x85': return push(Kind::Tuple, {}, pop(1));
        case '\x86': return push(Kind::Tuple, {}, pop(2));
        case '\x87': return push(Kind::Tuple, {}, pop(3));
        case 't':    return push(Kind::Tuple, {}, popToMark());
        case '\x91': return push(Kind::Set, {}, popToMark());
        case 'c':    return push(Kind::Text, line()) && push(Kind::Text, line()) && push(Kind::Global, {}, pop(2));
        case '\x93': return push(Kind::Global, {}, pop(2));
        case 'R':
        case '\x81': return push(Kind::Instance, {}, pop(2));
        case '\x92': return push(Kind::Instance, {}, pop(3));
        case 'a':
        case 'b':    return append(pop(1));
        case 'e':
        case '\x90': return append(popToMark());
        case 's':    return addEntries(pop(2));
        case 'u':    return addEntries(popToMark());
        default:     return false;
        }
    }

    void control(char opcode) {
        switch (opcode) {
        case '\x80': require(number(1) - 2 <= 3); m_open = true; break;
        case '\x95': take(8); break; // the length of a frame
        case '\x98': break;          // a buffer is read-only
        case '(':    m_marks.push_back(m_stack.size()); break;
        case '0':    pop(1); break;
        case '1':    popToMark(); break;
        case '\x94': m_memo.emplace(m_memo.size(), top()); break;
        case 'q':    m_memo[number(1)] = top(); break;
        case 'r':    m_memo[number(4)] = top(); break;
        case 'h':    recall(number(1)); break;
        case 'j':    recall(number(4)); break;
        case '.':    finish(); break;
        default:     require(false);
        }
    }
    // clang-format on

    void recall(std::uint64_t key) {
        require(m_memo.contains(key));
        m_stack.push_back(m_memo[key]);
    }
    void finish() {
        require(m_stack.size() == 1 && m_marks.empty());
        m_result.roots.push_back(pop(1).front());
        m_memo = {};
        m_open = false;
    }

    std::string_view m_rest;
    Pickles m_result;
    Items m_stack;
    Items m_marks; ///< sizes of the stack
    std::unordered_map<std::uint64_t, std::size_t> m_memo;
    bool m_open = false; ///< a pickle has begun
};

} // namespace

std::optional<Pickles> readPickles(std::string_view bytes) {
    try {
        return PickleMachine(bytes).run();
    } catch (const PickleMachine::Invalid&) {
        return std::nullopt;
    }
}

} // namespace stopline::replay
