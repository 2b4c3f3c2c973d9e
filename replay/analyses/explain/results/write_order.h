// Tells which rank has written a place of a file last, as far as MPI-IO orders the writes. It reads the disk.
#pragma once

#include <QStringList>

#include <span>
#include <vector>

namespace stopline::explain {

class WriteOrder {
  public:
    /// `parts` are the ranks' copies, as in mpi_file_copy.h.
    explicit WriteOrder(QStringList parts);

    /// Chooses the piece of the file for the next calls.
    void choose(qint64 offset, qint64 bytes);
    /// Sets the bytes of a part's piece to zero if another rank has written them later.
    void dropOverwritten(qsizetype part, std::span<char> piece) const;

  private:
    struct Write {
        qint64 begin = 0;
        qint64 end = 0;
        int epoch = 0; ///< It counts from 1.
    };
    void markEpochs(const std::vector<Write>& writes, std::vector<int>& epochs) const;

    QStringList m_parts;
    /// The writes of each part. The list is empty if no order is known.
    std::vector<std::vector<Write>> m_writes;
    qint64 m_offset = 0;
    std::vector<int> m_latest; ///< The epoch of each byte of the piece.
};

} // namespace stopline::explain
